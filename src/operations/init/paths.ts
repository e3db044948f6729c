// Checks the paths that `init` is going to create, before it asks any node.

import { access, constants, lstat, realpath, stat } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { errorMessage, hasErrorCode, usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'

/**
 * Rejects a path that starts with `~`, which shells don't expand in `--flag=~/x`.
 * @throws DcosctlError USAGE
 */
export function assertNoLeadingTilde(flagName: string, flagPath: string): void {
  if (flagPath.startsWith('~'))
    throw usageError(`${flagName} ${flagPath} begins with a ~ that your shell did not expand.`, 'write the whole path')
}

/** Checks that a folder exists and is writable. @throws DcosctlError USAGE */
export async function assertWritableFolder(folder: string): Promise<void> {
  const isFolder = await stat(folder)
    .then(async stats => {
      if (stats.isDirectory()) await access(folder, constants.W_OK | constants.X_OK)
      return stats.isDirectory()
    })
    .catch((error: unknown) => {
      throw hasErrorCode(error, 'ENOENT')
        ? usageError(`There is no folder ${folder}.`, suggest`correct the path, or create it:  mkdir -p ${folder}`)
        : usageError(`You can't write to ${folder}: ${errorMessage(error)}.`, 'choose another folder, or ask its owner')
    })
  if (!isFolder) throw usageError(`${folder} is not a folder.`, 'choose another path')
}

/**
 * Checks that a new file can be created at `path`. A dangling symlink counts as existing.
 * @throws DcosctlError USAGE
 */
export async function assertPathCreatable(path: string): Promise<void> {
  await assertWritableFolder(dirname(path))
  if (await pathOrLinkExists(path))
    throw usageError(`${path} already exists, and init never overwrites a file.`, 'choose another name')
}

export const pathOrLinkExists = (path: string): Promise<boolean> =>
  lstat(path).then(
    () => true,
    () => false,
  )

/**
 * True if `testedPath` is `folder` or inside it, by name, through symlinks or a bind mount. Both must be absolute.
 */
export async function isPathInsideFolder(folder: string, testedPath: string): Promise<boolean> {
  const realParent = await realpath(dirname(testedPath)).catch(() => undefined)
  const ancestorPaths = [...listAncestors(testedPath), ...(realParent === undefined ? [] : listAncestors(realParent))]
  return (await Promise.all(ancestorPaths.map(getFileIdentity))).includes(await getFileIdentity(folder))
}

const listAncestors = (path: string): readonly string[] =>
  dirname(path) === path ? [path] : [path, ...listAncestors(dirname(path))]

/** Returns an id that is the same for all paths to one file, even if the file doesn't exist yet. */
export async function getFileIdentity(path: string): Promise<string> {
  const stats = await stat(path, { bigint: true }).catch(() => undefined)
  return stats ? `${stats.dev}:${stats.ino}` : `${await getFileIdentity(dirname(path))}/${basename(path)}`
}
