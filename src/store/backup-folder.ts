// Removes the folder of a backup, and finds out how long the store protects it from deletion.
import { ignoreMissing } from '../base/errors.ts'
import { mapParallel } from '../base/parallel.ts'
import { bytesToStream, measureStream } from './bytes.ts'
import { getDeletionRecordKey, getVerificationRecordKey } from './folders.ts'
import { manifestFileName } from './manifest.ts'
import { type ClusterNameAndId, maxConcurrentStoreRequests } from './read-manifest.ts'
import { isObjectArchivedError, isObjectNotFoundError, type ObjectLockStatus, type Store, StoreError } from './store.ts'

export const getBackupFolder = (cluster: ClusterNameAndId, backup: string): string => `${cluster.name}/${backup}/`

/** Stands for the digest of a manifest that can't be read until it is retrieved. */
export const archivedManifestDigest = 'a'.repeat(64)

/** SHA-256 of the manifest, damaged or not; undefined if there is none. @throws StoreError */
export async function hashStoredManifestFile(
  store: Store,
  cluster: ClusterNameAndId,
  backupName: string,
): Promise<string | undefined> {
  try {
    return (await measureStream(await store.get(getBackupFolder(cluster, backupName) + manifestFileName))).sha256
  } catch (error) {
    if (isObjectNotFoundError(error)) return undefined
    if (isObjectArchivedError(error)) return archivedManifestDigest
    throw error
  }
}

/**
 * Deletes a backup's folder. The manifest goes first: without it, what is left no longer counts as a backup.
 * @param keysOutsideFolder removed right after the manifest, in this order
 */
export async function deleteBackupFolder(
  store: Store,
  backupFolder: string,
  keysOutsideFolder: readonly string[] = [],
): Promise<void> {
  if (!/^[^/]+\/[^/]+\/$/.test(backupFolder)) throw new Error(`${backupFolder} is not the folder of one backup`)
  await store.delete([backupFolder + manifestFileName])
  for (const key of keysOutsideFolder) await store.delete([key])
  const listedObjects = await Array.fromAsync(store.list(backupFolder))
  await store.delete(listedObjects.map(({ key }) => key))
  for await (const { discard } of store.unfinished(backupFolder)) await discard()
}

/** Removes what a killed backup left. @throws StoreError if there is a manifest */
export async function deleteIncompleteBackup(store: Store, backupFolder: string): Promise<void> {
  await assertFolderHasNoManifest(store, backupFolder)
  // A locked bucket refuses even the deletion of nothing.
  if (await hasRemains(store, backupFolder)) await deleteBackupFolder(store, backupFolder)
}

/** True if the folder has an object or an unfinished upload. @throws StoreError */
export async function hasRemains(store: Store, backupFolder: string): Promise<boolean> {
  for await (const _ of store.list(backupFolder)) return true
  for await (const _ of store.unfinished(backupFolder)) return true
  return false
}

/**
 * Protects a finished backup from being written to or cleared away.
 * @throws StoreError if there is a manifest in this folder
 */
export async function assertFolderHasNoManifest(store: Store, backupFolder: string): Promise<void> {
  const manifestStreamPromise = store.get(backupFolder + manifestFileName, { from: 0, to: 1 })
  if (
    (await ignoreMissing(
      manifestStreamPromise.then(manifestStream => Array.fromAsync(manifestStream)),
      isObjectNotFoundError,
    )) === undefined
  )
    return
  throw new StoreError(
    'other',
    store.where,
    `${backupFolder} has a manifest: a finished backup is never written to nor cleared away`,
  )
}

/** Describes until when the store protects any of these keys from deletion. Returns undefined if it protects none. */
export async function findObjectLockReason(store: Store, objectKeys: readonly string[]): Promise<string | undefined> {
  return describeObjectLocks(await mapParallel(objectKeys, maxConcurrentStoreRequests, key => store.keptUntil(key)))
}

/**
 * Describes the legal hold or the latest Object Lock date, or returns undefined if there is none. Locks that we are not
 * allowed to see are ignored: in such a bucket, deleting only hides a version.
 */
export function describeObjectLocks(lockStatuses: readonly ObjectLockStatus[]): string | undefined {
  if (lockStatuses.includes('held')) return 'kept by a legal hold'
  const untilMs = lockStatuses.flatMap(lockStatus => (lockStatus instanceof Date ? lockStatus.getTime() : []))
  return untilMs.length === 0 ? undefined : `kept until ${new Date(Math.max(...untilMs)).toISOString()} by Object Lock`
}

/**
 * Removes a backup and its records: those right after the manifest, so that they never outlive the backup. Until then,
 * one more record says that the manifest was not lost. If this is interrupted, the next prune removes the rest.
 */
export async function deleteBackup(store: Store, cluster: ClusterNameAndId, backupName: string): Promise<void> {
  const deletionKey = getDeletionRecordKey(cluster.name, backupName)
  const records = await Array.fromAsync(store.list(getVerificationRecordKey(cluster.name, backupName)))
  const recordKeys = records.flatMap(({ key }) => (key === deletionKey ? [] : key))
  // A full store, and credentials that may only delete, must still be able to prune.
  if (recordKeys.length > 0)
    await ignoreMissing(store.put(deletionKey, bytesToStream(Buffer.from('\n'))), error => error instanceof StoreError)
  const keysOutsideFolder = records.length > 0 ? [...recordKeys, deletionKey] : []
  await deleteBackupFolder(store, getBackupFolder(cluster, backupName), keysOutsideFolder)
}
