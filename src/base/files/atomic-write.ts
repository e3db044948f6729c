// Writes a file completely or not at all.

import { randomBytes } from 'node:crypto'
import { type FileHandle, open, rename, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { hasErrorCode } from '../errors.ts'

/**
 * Writes a temporary file and renames it. The temporary name starts with a dot and has no extension that cron, systemd
 * or a node exporter would pick up.
 */
export async function writeFileAtomically(path: string, content: string | Uint8Array, fileMode: number): Promise<void> {
  const parentFolder = dirname(path)
  const tempPath = join(parentFolder, `.${basename(path).replaceAll('.', '_')}.${randomBytes(6).toString('hex')}.new`)
  try {
    const tempFileHandle = await open(tempPath, 'wx', fileMode)
    try {
      await tempFileHandle.writeFile(content)
      await tempFileHandle.chmod(fileMode) // The umask may have removed bits from the mode, so set it again.
      await tempFileHandle.sync()
    } finally {
      await tempFileHandle.close()
    }
    await rename(tempPath, path)
  } catch (error) {
    await rm(tempPath, { force: true })
    throw error
  }
  await fsyncFolder(parentFolder)
}

/** Makes renames and removals in this folder durable. */
export async function fsyncFolder(folder: string): Promise<void> {
  await using folderHandle = await open(folder, 'r')
  await fsyncFolderHandle(folderHandle)
}

/**
 * Flushes an open folder to disk, and ignores "not supported". SMB shares can't fsync a folder before Linux 4.17, and
 * don't need to, because their folders change synchronously (commit 6e70c267e68d).
 */
export const fsyncFolderHandle = (folderHandle: FileHandle): Promise<void> =>
  folderHandle.sync().catch((error: unknown) => {
    if (!hasErrorCode(error, 'EINVAL', 'ENOTSUP')) throw error
  })
