// A store in a directory: a local disk or a mounted share.

import { randomBytes } from 'node:crypto'
import { constants } from 'node:fs'
import { type FileHandle, link, lstat, mkdir, open, realpath, rename, rm, rmdir, stat, unlink } from 'node:fs/promises'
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

/** Creates a store in `rootPath`, which must exist: an unmounted share must not look like an empty store. */
export function createDirectoryStore(
  rootPath: string,
  readMounts: () => Promise<FstabAndActualMountPoints> = readLocalMounts,
  hungMountGuard: HungMountGuard = getHungMountGuard(resolve(rootPath)),
): Store {
  const where = resolve(rootPath)
  const assertRootExists = async () => {
    if (!(await stat(where)).isDirectory()) throw new StoreError('no-such-place', where, 'is not a directory')
    const mounts = await readMounts()
    const missing = findMissingMount(await realpath(where), mounts) ?? findMissingMount(where, mounts)
    if (missing === undefined) return
    const suggestion = `mount ${missing}`
    throw new StoreError('no-such-place', where, `/etc/fstab has a mount at ${missing}, and it is missing`, {
      suggestion,
    })
  }
  const keyToPath = (objectKey: string) => {
    assertValidStoreKey(where, objectKey)
    return join(where, objectKey)
  }
  const withStoreErrors = async <T>(prefix: string, fsCall: () => Promise<T>, isReadingObject = false): Promise<T> => {
    try {
      return await hungMountGuard(fsCall)
    } catch (error) {
      throw directoryStoreError(where, prefix, error, isReadingObject)
    }
  }
  async function* files(keyPrefix: string) {
    await withStoreErrors("can't list", assertRootExists)
    yield* walkStoreDirectory(where, keyPrefix, withStoreErrors)
  }

  const unloggedStore: Store = {
    where,
    async put(key, body) {
      const filePath = keyToPath(key)
      await withStoreErrors(`can't write ${key}`, assertRootExists)
      const tempFile = await withStoreErrors(`can't write ${key}`, () => openUnfinished(where, filePath))
      try {
        const sizeAndDigest = await write(tempFile.file, body, fsCall => withStoreErrors(`can't write ${key}`, fsCall))
        await withStoreErrors(`can't finish ${key}`, async () => {
          await rename(tempFile.path, filePath)
          await fsyncFolder(dirname(filePath))
        })
        return sizeAndDigest
      } catch (error) {
        await withStoreErrors(`can't write ${key}`, async () => {
          await rm(tempFile.path, { force: true })
          // NFS keeps a deleted file in its folder for as long as it is open.
          await tempFile.file.close()
          await removeEmptyParents(where, filePath).catch(() => {})
        })
        throw error
      } finally {
        await withStoreErrors(`can't finish ${key}`, () => tempFile.file.close())
      }
    },
    async get(objectKey, range) {
      const filePath = keyToPath(objectKey)
      const withReadErrors = <T>(fsCall: () => Promise<T>) => withStoreErrors(`can't read ${objectKey}`, fsCall, true)
      return read(await withReadErrors(() => open(filePath, readFlags | constants.O_NOFOLLOW)), range, withReadErrors)
    },
    async *list(keyPrefix) {
      for await (const file of files(keyPrefix)) if (!lastPart(file.key).startsWith(unfinishedFilePrefix)) yield file
    },
    async delete(objectKeys) {
      for (const objectKey of objectKeys) {
        const filePath = keyToPath(objectKey)
        await withStoreErrors(`can't remove ${objectKey}`, () => remove(where, filePath))
      }
    },
    async createExclusive(objectKey, bytes) {
      const filePath = keyToPath(objectKey)
      await withStoreErrors(`can't create ${objectKey}`, assertRootExists)
      const tempFile = await withStoreErrors(`can't create ${objectKey}`, () => openUnfinished(where, filePath))
      try {
        await write(tempFile.file, bytesToStream(bytes), fsCall => withStoreErrors(`can't create ${objectKey}`, fsCall))
        return await withStoreErrors(`can't create ${objectKey}`, () => claimName(tempFile.path, filePath))
      } finally {
        await withStoreErrors(`can't create ${objectKey}`, async () => {
          await tempFile.file.close()
          await rm(tempFile.path, { force: true })
        })
      }
    },
    keptUntil: async () => undefined,
    staysAfterRemoval: async () => undefined,
    async *unfinished(keyPrefix) {
      for await (const { key, modifiedAt } of files(keyPrefix)) {
        if (!lastPart(key).startsWith(unfinishedFilePrefix)) continue
        const discardFile = () => withStoreErrors(`can't remove ${key}`, () => remove(where, join(where, key)))
        yield { key, since: modifiedAt, discard: discardFile }
      }
    },
    async check() {
      const probeKey = `dcosctl-check-${randomBytes(6).toString('hex')}`
      const probeBytes = randomBytes(32)
      try {
        const firstCreateResult = await unloggedStore.createExclusive(probeKey, probeBytes)
        const secondCreateResult = await unloggedStore.createExclusive(probeKey, probeBytes)
        const readBackBytes = await readStreamToBuffer(await unloggedStore.get(probeKey), probeBytes.length + 1)
        if (firstCreateResult !== 'created' || secondCreateResult !== 'exists' || !readBackBytes.equals(probeBytes)) {
          throw new StoreError('unsupported', where, 'a file written there does not read back as written')
        }
        return []
      } finally {
        await unloggedStore.delete([probeKey])
      }
    },
  }
  return withStoreDebugLog(unloggedStore)
}

// The flags for opening a file to read. Without O_NONBLOCK, opening a named pipe would wait until somebody writes to
// it.
const readFlags = constants.O_RDONLY | constants.O_NONBLOCK

function lastPart(objectKey: string): string {
  return objectKey.slice(objectKey.lastIndexOf('/') + 1)
}

/**
 * Creates the temporary file for a write. Tries again if a concurrent `delete` or failed `put` removes the folder
 * between mkdir and open.
 */
async function openUnfinished(storeRoot: string, finalPath: string): Promise<{ file: FileHandle; path: string }> {
  const tempPath = join(dirname(finalPath), unfinishedFilePrefix + randomBytes(8).toString('hex'))
  for (let attemptNumber = 1; ; attemptNumber++) {
    try {
      await makeFolders(storeRoot, dirname(finalPath))
      return { file: await open(tempPath, 'wx', 0o600), path: tempPath }
    } catch (error) {
      if (!hasErrorCode(error, 'ENOENT') || attemptNumber === 5) throw error
    }
  }
}

/** Creates missing folders and syncs their parents to disk. */
async function makeFolders(storeRoot: string, folderPath: string): Promise<void> {
  const firstCreatedFolder = await mkdir(folderPath, { recursive: true, mode: 0o700 })
  if (firstCreatedFolder === undefined) return
  for (let made = folderPath; made.length >= firstCreatedFolder.length && made !== storeRoot; made = dirname(made)) {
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
  fileHandle: FileHandle,
  objectStream: AsyncIterable<Uint8Array>,
  withStoreErrors: (fsCall: () => Promise<void>) => Promise<void>,
): Promise<SizeAndDigest> {
  const { stream, getSizeAndDigest } = createMeasuredStream(objectStream)
  let unsyncedByteCount = 0
  for await (const chunk of stream) {
    await withStoreErrors(() => fileHandle.writeFile(chunk)) // writeFile writes the whole chunk at the file's current position.
    unsyncedByteCount += chunk.byteLength
    if (unsyncedByteCount < maxUnsyncedBytes) continue
    await withStoreErrors(() => fileHandle.datasync())
    unsyncedByteCount = 0
  }
  await withStoreErrors(() => fileHandle.sync())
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
  fileHandle: FileHandle,
  byteRange: ByteRange | undefined,
  withReadErrors: <T>(fileOperation: () => Promise<T>) => Promise<T>,
): AsyncGenerator<Uint8Array> {
  try {
    const endOffset = byteRange?.to ?? Number.POSITIVE_INFINITY
    let fileOffset = byteRange?.from ?? 0
    while (fileOffset < endOffset) {
      const chunk = Buffer.allocUnsafe(Math.min(256 * 1024, endOffset - fileOffset))
      const { bytesRead } = await withReadErrors(() => fileHandle.read(chunk, 0, chunk.length, fileOffset))
      if (bytesRead === 0) return
      fileOffset += bytesRead
      yield chunk.subarray(0, bytesRead)
    }
  } finally {
    await withReadErrors(() => fileHandle.close())
  }
}

/** Removes a file, and any folders that this leaves empty. */
async function remove(storeRoot: string, filePath: string): Promise<void> {
  try {
    await unlinkBelow(storeRoot, filePath)
    await removeEmptyParents(storeRoot, filePath)
  } catch (error) {
    if (!hasErrorCode(error, 'ENOENT', 'ENOTEMPTY', 'EEXIST', 'ENOTDIR')) throw error
  }
}

/** @throws ENOTEMPTY at the first folder that is still in use */
async function removeEmptyParents(storeRoot: string, filePath: string): Promise<void> {
  for (let parent = dirname(filePath); parent !== storeRoot; parent = dirname(parent)) await rmdir(parent)
}

/**
 * Deletes a file below `storeRoot`. Opens each folder from within its parent, so that a planted link can't make us
 * remove files elsewhere.
 * @throws ELOOP for a link that belongs to neither us nor root
 */
async function unlinkBelow(storeRoot: string, filePath: string): Promise<void> {
  const parentFolderNames = relative(storeRoot, dirname(filePath)).split('/')
  let folderHandle = await open(storeRoot, constants.O_RDONLY | constants.O_DIRECTORY)
  try {
    for (const folderName of parentFolderNames.filter(segment => segment !== '')) {
      const subfolderProcPath = `/proc/self/fd/${folderHandle.fd}/${folderName}`
      const subfolderStats = await lstat(subfolderProcPath)
      const isUserOrRootLink = subfolderStats.isSymbolicLink() && [0, process.geteuid?.()].includes(subfolderStats.uid)
      const subfolderHandle = await open(subfolderProcPath, readFlags | (isUserOrRootLink ? 0 : constants.O_NOFOLLOW))
      await folderHandle.close()
      folderHandle = subfolderHandle
    }
    await unlink(`/proc/self/fd/${folderHandle.fd}/${basename(filePath)}`)
    await fsyncFolderHandle(folderHandle)
  } finally {
    await folderHandle.close()
  }
}
