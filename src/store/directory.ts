// A store in a directory: a local disk or a mounted share.

import { randomBytes } from 'node:crypto'
import { constants } from 'node:fs'
import { type FileHandle, link, lstat, mkdir, open, rename, rm, rmdir, stat, unlink } from 'node:fs/promises'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { hasErrorCode } from '../base/errors.ts'
import { fsyncFolder, fsyncFolderHandle } from '../base/files/atomic-write.ts'
import { bytesToStream, createMeasuredStream, readStreamToBuffer } from './bytes.ts'
import { directoryStoreError } from './directory-errors.ts'
import { withStoreDebugLog } from './directory-log.ts'
import { getHungMountGuard, type HungMountGuard } from './directory-timeout.ts'
import { walkStoreDirectory } from './directory-walk.ts'
import { type FstabAndActualMountPoints, findMissingMount, readLocalMounts } from './mounts.ts'
import {
  assertValidStoreKey,
  type ByteRange,
  type SizeAndDigest,
  type Store,
  StoreError,
  unfinishedFilePrefix,
} from './store.ts'

/** Creates a store in `root`, which must exist: an unmounted share must not look like an empty store. */
export function createDirectoryStore(
  rootPath: string,
  readMounts: () => Promise<FstabAndActualMountPoints> = readLocalMounts,
  hungMountGuard: HungMountGuard = getHungMountGuard(resolve(rootPath)),
): Store {
  const where = resolve(rootPath)
  const assertRootExists = async () => {
    if (!(await stat(where)).isDirectory()) throw new StoreError('no-such-place', where, 'is not a directory')
    const missing = findMissingMount(where, await readMounts())
    if (missing === undefined) return
    const remedy = `mount ${missing}`
    throw new StoreError('no-such-place', where, `/etc/fstab has a mount at ${missing}, and it is missing`, { remedy })
  }
  const keyToPath = (key: string) => {
    assertValidStoreKey(where, key)
    return join(where, key)
  }
  const withStoreErrors = async <T>(failure: string, fsCall: () => Promise<T>, isReadingObject = false): Promise<T> => {
    try {
      return await hungMountGuard(fsCall)
    } catch (error) {
      throw directoryStoreError(where, failure, error, isReadingObject)
    }
  }
  async function* files(keyPrefix: string) {
    await withStoreErrors("can't list", assertRootExists)
    yield* walkStoreDirectory(where, keyPrefix, withStoreErrors)
  }

  const store: Store = {
    where,
    async put(key, body) {
      const filePath = keyToPath(key)
      await withStoreErrors(`can't write ${key}`, assertRootExists)
      const tempFile = await withStoreErrors(`can't write ${key}`, () => openUnfinished(where, filePath))
      try {
        const writeResult = await write(tempFile.file, body, fsCall => withStoreErrors(`can't write ${key}`, fsCall))
        await withStoreErrors(`can't finish ${key}`, async () => {
          await rename(tempFile.path, filePath)
          await fsyncFolder(dirname(filePath))
        })
        return writeResult
      } catch (error) {
        await withStoreErrors(`can't write ${key}`, () => rm(tempFile.path, { force: true }))
        throw error
      } finally {
        await withStoreErrors(`can't finish ${key}`, () => tempFile.file.close())
      }
    },
    async get(key, range) {
      const filePath = keyToPath(key)
      const withReadErrors = <T>(fsCall: () => Promise<T>) => withStoreErrors(`can't read ${key}`, fsCall, true)
      return read(await withReadErrors(() => open(filePath, readFlags | constants.O_NOFOLLOW)), range, withReadErrors)
    },
    async *list(prefix) {
      for await (const { key, bytes, modifiedAt } of files(prefix)) {
        if (!lastPart(key).startsWith(unfinishedFilePrefix)) yield { key, bytes, modifiedAt }
      }
    },
    async delete(keys) {
      for (const key of keys) {
        const filePath = keyToPath(key)
        await withStoreErrors(`can't remove ${key}`, () => remove(where, filePath))
      }
    },
    async createExclusive(key, bytes) {
      const filePath = keyToPath(key)
      await withStoreErrors(`can't create ${key}`, assertRootExists)
      const tempFile = await withStoreErrors(`can't create ${key}`, () => openUnfinished(where, filePath))
      try {
        await write(tempFile.file, bytesToStream(bytes), fsCall => withStoreErrors(`can't create ${key}`, fsCall))
        return await withStoreErrors(`can't create ${key}`, () => claimName(tempFile.path, filePath))
      } finally {
        await withStoreErrors(`can't create ${key}`, async () => {
          await tempFile.file.close()
          await rm(tempFile.path, { force: true })
        })
      }
    },
    keptUntil: async () => undefined,
    staysAfterRemoval: async () => undefined,
    async *unfinished(prefix) {
      for await (const { key, modifiedAt } of files(prefix)) {
        if (!lastPart(key).startsWith(unfinishedFilePrefix)) continue
        const discardFile = () => withStoreErrors(`can't remove ${key}`, () => remove(where, join(where, key)))
        yield { key, since: modifiedAt, discard: discardFile }
      }
    },
    async check() {
      const probeKey = `dcosctl-check-${randomBytes(6).toString('hex')}`
      const probeBytes = randomBytes(32)
      try {
        const firstCreateResult = await store.createExclusive(probeKey, probeBytes)
        const secondCreateResult = await store.createExclusive(probeKey, probeBytes)
        const readBackBytes = await readStreamToBuffer(await store.get(probeKey), probeBytes.length + 1)
        if (firstCreateResult !== 'created' || secondCreateResult !== 'exists' || !readBackBytes.equals(probeBytes)) {
          throw new StoreError('unsupported', where, 'a file written there does not read back as written')
        }
        return []
      } finally {
        await store.delete([probeKey])
      }
    },
  }
  return withStoreDebugLog(store)
}

// The flags for opening a file to read. Without O_NONBLOCK, opening a named pipe would wait until somebody writes to
// it.
const readFlags = constants.O_RDONLY | constants.O_NONBLOCK

function lastPart(key: string): string {
  return key.slice(key.lastIndexOf('/') + 1)
}

/**
 * Creates the temporary file for a write. Tries again if a concurrent `delete` removes the folder between mkdir and
 * open.
 */
async function openUnfinished(root: string, finalPath: string): Promise<{ file: FileHandle; path: string }> {
  const tempPath = join(dirname(finalPath), unfinishedFilePrefix + randomBytes(8).toString('hex'))
  for (let attempt = 1; ; attempt++) {
    await makeFolders(root, dirname(finalPath))
    try {
      return { file: await open(tempPath, 'wx', 0o600), path: tempPath }
    } catch (error) {
      if (!hasErrorCode(error, 'ENOENT') || attempt === 5) throw error
    }
  }
}

/** Creates missing folders and syncs their parents to disk. */
async function makeFolders(root: string, folder: string): Promise<void> {
  const firstCreatedFolder = await mkdir(folder, { recursive: true, mode: 0o700 })
  if (firstCreatedFolder === undefined) return
  for (let made = folder; made.length >= firstCreatedFolder.length && made !== root; made = dirname(made)) {
    await fsyncFolder(dirname(made))
  }
}

/**
 * A file is synced after this many bytes, because one sync of gigabytes to a slow share would look like a hung mount.
 */
const maxUnsyncedBytes = 32 * 1024 * 1024

/**
 * Writes the stream to the file. Only errors of our own I/O are converted; those of the caller's stream pass through
 * unchanged.
 */
async function write(
  file: FileHandle,
  body: AsyncIterable<Uint8Array>,
  withStoreErrors: (fsCall: () => Promise<void>) => Promise<void>,
): Promise<SizeAndDigest> {
  const { stream, getSizeAndDigest } = createMeasuredStream(body)
  let unsyncedBytes = 0
  for await (const chunk of stream) {
    await withStoreErrors(() => file.writeFile(chunk)) // writeFile writes the whole chunk at the file's current position.
    unsyncedBytes += chunk.byteLength
    if (unsyncedBytes < maxUnsyncedBytes) continue
    await withStoreErrors(() => file.datasync())
    unsyncedBytes = 0
  }
  await withStoreErrors(() => file.sync())
  return getSizeAndDigest()
}

async function claimName(tempPath: string, finalPath: string): Promise<'created' | 'exists'> {
  try {
    await link(tempPath, finalPath) // Unlike rename, link never replaces an existing file.
  } catch (error) {
    if (hasErrorCode(error, 'EEXIST')) return 'exists'
    throw error
  }
  await fsyncFolder(dirname(finalPath))
  return 'created'
}

async function* read(
  file: FileHandle,
  range: ByteRange | undefined,
  withReadErrors: <T>(fsCall: () => Promise<T>) => Promise<T>,
): AsyncGenerator<Uint8Array> {
  try {
    const endOffset = range?.to ?? Number.POSITIVE_INFINITY
    let position = range?.from ?? 0
    while (position < endOffset) {
      const chunk = Buffer.allocUnsafe(Math.min(256 * 1024, endOffset - position))
      const { bytesRead } = await withReadErrors(() => file.read(chunk, 0, chunk.length, position))
      if (bytesRead === 0) return
      position += bytesRead
      yield chunk.subarray(0, bytesRead)
    }
  } finally {
    await withReadErrors(() => file.close())
  }
}

/** Removes a file, and any folders that this leaves empty. */
async function remove(storeRoot: string, filePath: string): Promise<void> {
  try {
    await unlinkBelow(storeRoot, filePath)
    for (let parent = dirname(filePath); parent !== storeRoot; parent = dirname(parent)) await rmdir(parent)
  } catch (error) {
    if (!hasErrorCode(error, 'ENOENT', 'ENOTEMPTY', 'EEXIST', 'ENOTDIR')) throw error
  }
}

/**
 * Deletes a file below `root`. Opens each folder from within its parent, so that a planted link can't make us remove
 * files elsewhere.
 * @throws ELOOP for a link that belongs to neither us nor root
 */
async function unlinkBelow(storeRoot: string, path: string): Promise<void> {
  const folderNames = relative(storeRoot, dirname(path)).split('/')
  let folderHandle = await open(storeRoot, constants.O_RDONLY | constants.O_DIRECTORY)
  try {
    for (const folderName of folderNames.filter(segment => segment !== '')) {
      const entryPath = `/proc/self/fd/${folderHandle.fd}/${folderName}`
      const entryStats = await lstat(entryPath)
      const isOurLink = entryStats.isSymbolicLink() && [0, process.geteuid?.()].includes(entryStats.uid)
      const subfolderHandle = await open(entryPath, readFlags | (isOurLink ? 0 : constants.O_NOFOLLOW))
      await folderHandle.close()
      folderHandle = subfolderHandle
    }
    await unlink(`/proc/self/fd/${folderHandle.fd}/${basename(path)}`)
    await fsyncFolderHandle(folderHandle)
  } finally {
    await folderHandle.close()
  }
}
