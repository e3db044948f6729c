// Removes the folder of a backup, and finds out how long the store protects it from deletion.
import { ifThere } from '../base/errors.ts'
import { mapParallel } from '../base/parallel.ts'
import { type Cluster, requestsAtOnce } from './backups.ts'
import { gathered, measure } from './bytes.ts'
import { recordKey } from './folders.ts'
import { manifestName } from './manifest.ts'
import { isNotFound, type KeptUntil, type Store, StoreError } from './store.ts'

export const backupFolder = (cluster: Cluster, backup: string): string => `${cluster.name}/${backup}/`

/** SHA-256 of the manifest, damaged or not; undefined if there is none. @throws StoreError */
export async function manifestFileDigest(store: Store, cluster: Cluster, backup: string): Promise<string | undefined> {
  const bytes = store.get(backupFolder(cluster, backup) + manifestName)
  return (await ifThere(bytes.then(measure), isNotFound))?.sha256
}

/**
 * Removes the manifest first: without it, what is left no longer counts as a backup.
 * @param also keys outside the folder, removed right after the manifest
 */
export async function deleteFolder(store: Store, folder: string, also: readonly string[] = []): Promise<void> {
  if (!/^[^/]+\/[^/]+\/$/.test(folder)) throw new Error(`${folder} is not the folder of one backup`)
  await store.delete([folder + manifestName])
  if (also.length > 0) await store.delete(also)
  const listed = await gathered(store.list(folder))
  await store.delete(listed.map(({ key }) => key))
  for await (const { discard } of store.unfinished(folder)) await discard()
}

/** Removes what a killed backup left. @throws StoreError if there is a manifest */
export async function deleteLeftover(store: Store, folder: string): Promise<void> {
  await refuseFinished(store, folder)
  await deleteFolder(store, folder)
}

/** @throws StoreError if there is a manifest in this folder */
export async function refuseFinished(store: Store, folder: string): Promise<void> {
  const there = store.get(folder + manifestName, { from: 0, to: 1 })
  if ((await ifThere(there.then(gathered), isNotFound)) === undefined) return
  throw new StoreError(
    'other',
    store.where,
    `${folder} has a manifest: a finished backup is never written to nor cleared away`,
  )
}

/** Describes until when the store protects any of these keys from deletion. Returns undefined if it protects none. */
export async function keptByStore(store: Store, keys: readonly string[]): Promise<string | undefined> {
  return sayKept(await mapParallel(keys, requestsAtOnce, key => store.keptUntil(key)))
}

/** Locks that we are not allowed to see are ignored: in such a bucket, deleting only hides a version. */
export function sayKept(all: readonly KeptUntil[]): string | undefined {
  if (all.includes('held')) return 'kept by a legal hold'
  const dates = all.flatMap(kept => (kept instanceof Date ? kept.getTime() : []))
  return dates.length === 0 ? undefined : `kept until ${new Date(Math.max(...dates)).toISOString()} by Object Lock`
}

/**
 * Removes a backup and its verification record: the record right after the manifest, so it never
 * outlives the backup. If this is interrupted, the next prune removes the rest.
 */
export async function deleteBackup(store: Store, cluster: Cluster, backup: string): Promise<void> {
  const records = (await gathered(store.list(recordKey(cluster.name, backup)))).map(({ key }) => key)
  await deleteFolder(store, backupFolder(cluster, backup), records)
}
