// Records in a store that somebody removed a backup on purpose, so that no host misses it or copies it back.
import { ignoreMissing } from '../base/errors.ts'
import { bytesToStream } from './bytes.ts'
import { isObjectArchivedError, isObjectNotFoundError, type Store, StoreError } from './store.ts'

const removedKey = (clusterName: string, backupName: string): string => `${clusterName}/removed/${backupName}.json`

/**
 * Writes a record to the store that the backup was removed on purpose.
 * @throws StoreError
 */
export async function recordBackupRemoval(store: Store, cluster: string, backup: string): Promise<void> {
  const record = { format: 'dcosctl-removed', version: 1, backup, at: new Date().toISOString() }
  await store.put(removedKey(cluster, backup), bytesToStream(Buffer.from(`${JSON.stringify(record, undefined, 2)}\n`)))
}

/**
 * Deletes the removal record once the backup is back. If the credentials may not delete, the record stays.
 * @throws StoreError
 */
export async function clearRemovalRecord(store: Store, clusterName: string, backupName: string): Promise<void> {
  const isDeniedError = (error: unknown) => error instanceof StoreError && error.kind === 'denied'
  if (await wasBackupRemovedOnPurpose(store, clusterName, backupName))
    await ignoreMissing(store.delete([removedKey(clusterName, backupName)]), isDeniedError)
}

/**
 * True if the store has a record that the backup was removed on purpose.
 * @throws StoreError
 */
export const wasBackupRemovedOnPurpose = (store: Store, clusterName: string, backupName: string): Promise<boolean> =>
  storeHasObject(store, removedKey(clusterName, backupName))

/**
 * True if the store has an object with this key, even an archived one.
 * @throws StoreError
 */
export async function storeHasObject(store: Store, objectKey: string): Promise<boolean> {
  try {
    return (
      (await ignoreMissing(
        store.get(objectKey, { from: 0, to: 1 }).then(firstByteStream => Array.fromAsync(firstByteStream)),
        isObjectNotFoundError,
      )) !== undefined
    )
  } catch (error) {
    if (isObjectArchivedError(error)) return true
    throw error
  }
}
