// Checks the paths that `init` is going to create, before it asks any node.

import { access, constants, lstat, realpath, stat } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { because, hasCode, wrongUsage } from '../../base/errors.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'

/**
 * Rejects a path that starts with `~`, which shells don't expand in `--flag=~/x`.
 * @throws DcosctlError USAGE
 */
export function requireExpanded(flag: string, path: string): void {
  if (path.startsWith('~'))
    throw wrongUsage(`${flag} ${path} begins with a ~ that your shell did not expand.`, 'write the whole path')
}

/** @throws DcosctlError USAGE */
export async function requireWritableFolder(folder: string): Promise<void> {
  const isFolder = await stat(folder)
    .then(async found => {
      if (found.isDirectory()) await access(folder, constants.W_OK | constants.X_OK)
      return found.isDirectory()
    })
    .catch((error: unknown) => {
      throw hasCode(error, 'ENOENT')
        ? wrongUsage(
            `There is no folder ${folder}.`,
            `correct the path, or create it:  mkdir -p ${quoteIfNeeded(folder)}`,
          )
        : wrongUsage(`You can't write to ${folder}: ${because(error)}.`, 'choose another folder, or ask its owner')
    })
  if (!isFolder) throw wrongUsage(`${folder} is not a folder.`, 'choose another path')
}

/**
 * Checks that a new file can be created at `path`. A dangling symlink counts as existing.
 * @throws DcosctlError USAGE
 */
export async function requireCreatable(path: string): Promise<void> {
  await requireWritableFolder(dirname(path))
  if (await exists(path))
    throw wrongUsage(`${path} already exists, and init never overwrites a file.`, 'choose another name')
}

export const exists = (path: string): Promise<boolean> =>
  lstat(path).then(
    () => true,
    () => false,
  )

/**
 * True if `path` is `folder` or inside it, by name, through symlinks or through a bind mount. Both must be absolute.
 */
export async function isInside(folder: string, path: string): Promise<boolean> {
  const real = await realpath(dirname(path)).catch(() => undefined)
  const places = [...ancestry(path), ...(real === undefined ? [] : ancestry(real))]
  return (await Promise.all(places.map(identify))).includes(await identify(folder))
}

const ancestry = (path: string): readonly string[] =>
  dirname(path) === path ? [path] : [path, ...ancestry(dirname(path))]

/** Returns an id that is the same for all paths to one file, even if the file doesn't exist yet. */
export async function identify(path: string): Promise<string> {
  const found = await stat(path, { bigint: true }).catch(() => undefined)
  return found ? `${found.dev}:${found.ino}` : `${await identify(dirname(path))}/${basename(path)}`
}
