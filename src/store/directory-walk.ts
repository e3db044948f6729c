// Lists the files of a directory store in the order in which S3 lists keys.
import type { Dirent } from 'node:fs'
import { lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { ignoreMissing } from '../base/errors.ts'
import type { ListedObject } from './store.ts'

type ErrorWrapper = <T>(failureMessage: string, work: () => Promise<T>) => Promise<T>

/** Yields all files whose key begins with `prefix`, including unfinished ones. Ignores symbolic links. */
export async function* walkStoreDirectory(
  root: string,
  prefix: string,
  withStoreErrors: ErrorWrapper,
): AsyncGenerator<ListedObject> {
  yield* below(root, prefix.slice(0, prefix.lastIndexOf('/') + 1), prefix, withStoreErrors)
}

async function* below(
  root: string,
  folder: string,
  prefix: string,
  withStoreErrors: ErrorWrapper,
): AsyncGenerator<ListedObject> {
  const entries = await withStoreErrors(`can't list ${folder}`, () => entriesOf(join(root, folder)))
  for (const { name, isFolder } of entries) {
    const key = folder + name
    if (isFolder) {
      if (`${key}/`.startsWith(prefix) || prefix.startsWith(`${key}/`))
        yield* below(root, `${key}/`, prefix, withStoreErrors)
    } else if (key.startsWith(prefix)) {
      const fileInfo = await withStoreErrors(`can't list ${key}`, () => factsOf(join(root, key)))
      if (fileInfo !== undefined) yield { key, ...fileInfo }
    }
  }
}

interface Entry {
  readonly name: string
  readonly isFolder: boolean
}

/**
 * Returns a folder's files and subfolders in key order. Subfolders sort by their name with a slash, as the keys below
 * them do.
 */
async function entriesOf(folder: string): Promise<readonly Entry[]> {
  const entries = await ignoreMissing(readdir(folder, { withFileTypes: true }))
  return (entries ?? [])
    .filter((entry: Dirent) => entry.isDirectory() || entry.isFile())
    .map((entry: Dirent) => ({ name: entry.name, isFolder: entry.isDirectory() }))
    .sort((a, b) => Buffer.compare(sortKey(a), sortKey(b)))
}

function sortKey({ name, isFolder }: Entry): Buffer {
  return Buffer.from(isFolder ? `${name}/` : name)
}

/** Returns a file's size and modification time, or undefined if somebody else has removed it in the meantime. */
async function factsOf(path: string): Promise<{ bytes: number; modifiedAt: Date } | undefined> {
  const fileStats = await ignoreMissing(lstat(path))
  return fileStats === undefined ? undefined : { bytes: fileStats.size, modifiedAt: fileStats.mtime }
}
