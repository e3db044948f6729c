// Replaces the text of a file that belongs to the operator, and keeps its mode, its owner and links to it.

import { isUtf8 } from 'node:buffer'
import { constants } from 'node:fs'
import { access, chown, readFile, realpath, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { OperationError } from '../errors.ts'
import { writeFileAtomically } from './atomic-write.ts'

interface RewritableFile {
  readonly text: string
  save(newText: string): Promise<void>
}

/** @throws if the file could not be replaced, or is not UTF-8 */
export async function openForRewrite(path: string): Promise<RewritableFile> {
  const realPath = await realpath(path)
  await Promise.all([realPath, dirname(realPath)].map(fileOrParentPath => access(fileOrParentPath, constants.W_OK)))
  const fileBytes = await readFile(realPath)
  if (!isUtf8(fileBytes)) throw new OperationError('it is not plain UTF-8')
  return {
    text: fileBytes.toString(),
    async save(newText) {
      const { mode, uid, gid } = await stat(realPath)
      await writeFileAtomically(realPath, newText, mode & 0o777)
      // Only root can give a file away, and only root needs to.
      await chown(realPath, uid, gid).catch(() => {})
    },
  }
}
