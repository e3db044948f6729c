// Writes a file completely or not at all.

import { randomBytes } from 'node:crypto'
import { type FileHandle, open, rename, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { hasErrorCode } from '../errors.ts'

/**
 * Writes a temporary file and renames it. The temporary name starts with a dot and has no extension that cron, systemd
 * or a node exporter would pick up.
 */
export async function writeFileAtomically(path: string, content: string | Uint8Array, mode: number): Promise<void> {
  const folder = dirname(path)
  const temporary = join(folder, `.${basename(path).replaceAll('.', '_')}.${randomBytes(6).toString('hex')}.new`)
  try {
    const file = await open(temporary, 'wx', mode)
    try {
      await file.writeFile(content)
      await file.chmod(mode) // The umask may have removed bits from the mode, so set it again.
      await file.sync()
    } finally {
      await file.close()
    }
    await rename(temporary, path)
  } catch (error) {
    await rm(temporary, { force: true })
    throw error
  }
  await fsyncFolder(folder)
}

/** Makes renames and removals in this folder durable. */
export async function fsyncFolder(folder: string): Promise<void> {
  const handle = await open(folder, 'r')
  try {
    await fsyncFolderHandle(handle)
  } finally {
    await handle.close()
  }
}

/**
 * Flushes an open folder to disk, and ignores "not supported". SMB shares can't fsync a folder before Linux 4.17, and
 * don't need to, because their folders change synchronously (commit 6e70c267e68d).
 */
export const fsyncFolderHandle = (folder: FileHandle): Promise<void> =>
  folder.sync().catch((error: unknown) => {
    if (!hasErrorCode(error, 'EINVAL', 'ENOTSUP')) throw error
  })
