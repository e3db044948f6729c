// Detects symlinks that point outside a folder. In a git checkout, someone else may have created them.
import { realpath } from 'node:fs/promises'
import { relative } from 'node:path'
import { hasErrorCode, ignoreMissing } from '../errors.ts'

/** Returns true if the real path lies outside `folder`, and false if it is inside or does not exist. */
export async function resolvesOutsideFolder(folder: string, candidatePath: string): Promise<boolean> {
  const realFolderAndPath = await ignoreMissing(Promise.all([realpath(folder), realpath(candidatePath)]), error =>
    hasErrorCode(error, 'ENOENT'),
  )
  return realFolderAndPath !== undefined && /^\.\.(\/|$)/.test(relative(...realFolderAndPath))
}
