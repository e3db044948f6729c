// Records in a store that somebody removed a backup on purpose, so that no host misses it or copies it back.
import { ifThere } from '../base/errors.ts'
import { gathered, once } from './bytes.ts'
import { isArchived, isNotFound, type Store, StoreError } from './store.ts'

const removedKey = (cluster: string, backup: string): string => `${cluster}/removed/${backup}.json`

/** @throws StoreError */
export async function recordRemoval(store: Store, cluster: string, backup: string): Promise<void> {
  const record = { format: 'dcosctl-removed', version: 1, backup, at: new Date().toISOString() }
  await store.put(removedKey(cluster, backup), once(Buffer.from(`${JSON.stringify(record, undefined, 2)}\n`)))
}

/**
 * Deletes the removal record once the backup is back. If the credentials may not delete, the record stays.
 * @throws StoreError
 */
export async function clearRemoval(store: Store, cluster: string, backup: string): Promise<void> {
  const isDenied = (error: unknown) => error instanceof StoreError && error.trouble === 'denied'
  if (await wasRemoved(store, cluster, backup)) await ifThere(store.delete([removedKey(cluster, backup)]), isDenied)
}

/** @throws StoreError */
export const wasRemoved = (store: Store, cluster: string, backup: string): Promise<boolean> =>
  hasObject(store, removedKey(cluster, backup))

/** @throws StoreError */
export async function hasObject(store: Store, key: string): Promise<boolean> {
  try {
    return (await ifThere(store.get(key, { from: 0, to: 1 }).then(gathered), isNotFound)) !== undefined
  } catch (error) {
    if (isArchived(error)) return true
    throw error
  }
}
