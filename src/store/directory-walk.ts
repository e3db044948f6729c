// Lists the files of a directory store in the order in which S3 lists keys.
import type { Dirent } from 'node:fs'
import { lstat, readdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { hasErrorCode, ignoreMissing } from '../base/errors.ts'
import { isBackupId } from './manifest.ts'
import type { ListedObject } from './store.ts'

type ErrorWrapper = <T>(failureMessage: string, fileOperation: () => Promise<T>) => Promise<T>

/** Yields all files whose key begins with `keyPrefix`, including unfinished ones. Ignores symbolic links. */
export async function* walkStoreDirectory(
  storeRootPath: string,
  keyPrefix: string,
  withStoreErrors: ErrorWrapper,
): AsyncGenerator<ListedObject> {
  yield* below(storeRootPath, keyPrefix.slice(0, keyPrefix.lastIndexOf('/') + 1), keyPrefix, withStoreErrors)
}

async function* below(
  storeRoot: string,
  folderKey: string,
  keyPrefix: string,
  withStoreErrors: ErrorWrapper,
): AsyncGenerator<ListedObject> {
  const folderPath = join(storeRoot, folderKey)
  // A backup that root has taken must not hide those of the schedule's account.
  const isOneOfMany = folderKey.length > keyPrefix.length && isBackupId(basename(folderKey))
  const folderEntries = await withStoreErrors(`can't list ${folderKey}`, () =>
    ignoreMissing(entriesOf(folderPath), error => isOneOfMany && hasErrorCode(error, 'EACCES')),
  )
  if (!folderEntries) {
    const facts = await withStoreErrors(`can't list ${folderKey}`, () => factsOf(folderPath))
    if (facts) yield { key: folderKey, bytes: 0, modifiedAt: facts.modifiedAt, isClosedFolder: true }
    return
  }
  for (const { name, isFolder } of folderEntries) {
    const objectKey = folderKey + name
    if (isFolder) {
      if (`${objectKey}/`.startsWith(keyPrefix) || keyPrefix.startsWith(`${objectKey}/`))
        yield* below(storeRoot, `${objectKey}/`, keyPrefix, withStoreErrors)
    } else if (objectKey.startsWith(keyPrefix)) {
      const sizeAndTime = await withStoreErrors(`can't list ${objectKey}`, () => factsOf(join(storeRoot, objectKey)))
      if (sizeAndTime !== undefined) yield { key: objectKey, ...sizeAndTime }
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
async function entriesOf(folderPath: string): Promise<readonly Entry[]> {
  const dirents = await ignoreMissing(readdir(folderPath, { withFileTypes: true }))
  return (dirents ?? [])
    .filter((dirent: Dirent) => dirent.isDirectory() || dirent.isFile())
    .map((dirent: Dirent) => ({ name: dirent.name, isFolder: dirent.isDirectory() }))
    .sort((a, b) => Buffer.compare(sortKey(a), sortKey(b)))
}

function sortKey({ name, isFolder }: Entry): Buffer {
  return Buffer.from(isFolder ? `${name}/` : name)
}

/** Returns a file's size and modification time, or undefined if somebody else has removed it in the meantime. */
async function factsOf(filePath: string): Promise<{ bytes: number; modifiedAt: Date } | undefined> {
  const fileStats = await ignoreMissing(lstat(filePath))
  return fileStats === undefined ? undefined : { bytes: fileStats.size, modifiedAt: fileStats.mtime }
}
