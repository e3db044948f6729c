// Writes a file completely or not at all.

import { randomBytes } from 'node:crypto'
import { type FileHandle, open, rename, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { hasCode } from '../errors.ts'

/** The temporary name begins with a dot and has none of the endings by which cron, systemd or a node exporter would read it. */
export async function writeWhole(path: string, content: string | Uint8Array, mode: number): Promise<void> {
  const folder = dirname(path)
  const temporary = join(folder, `.${basename(path).replaceAll('.', '_')}.${randomBytes(6).toString('hex')}.new`)
  try {
    const file = await open(temporary, 'wx', mode)
    try {
      await file.writeFile(content)
      await file.chmod(mode) // whatever the umask is
      await file.sync()
    } finally {
      await file.close()
    }
    await rename(temporary, path)
  } catch (error) {
    await rm(temporary, { force: true })
    throw error
  }
  await syncFolder(folder)
}

/** Makes renames and removals in this folder durable. */
export async function syncFolder(folder: string): Promise<void> {
  const handle = await open(folder, 'r')
  try {
    await syncOpenFolder(handle)
  } finally {
    await handle.close()
  }
}

/** SMB shares can't before Linux 4.17, and need not: their folders change synchronously (commit 6e70c267e68d). */
export const syncOpenFolder = (folder: FileHandle): Promise<void> =>
  folder.sync().catch((error: unknown) => {
    if (!hasCode(error, 'EINVAL', 'ENOTSUP')) throw error
  })
