// Finds out whether the credentials of a store allow deleting backups.

import { randomBytes } from 'node:crypto'
import { getBackupFolder } from './backup-folder.ts'
import { bytesToStream } from './bytes.ts'
import type { ClusterNameAndId } from './read-manifest.ts'
import { isFaultOfOneObject, type Store } from './store.ts'

/**
 * Deletes a test object, which a locked bucket refuses. Also deletes a key among the backups that does not exist, because
 * a policy may allow deleting only the test objects.
 * @throws StoreError if the store does not answer, or takes no test object
 */
export async function mayDeleteBackups(store: Store, cluster: ClusterNameAndId): Promise<boolean> {
  const testKey = `dcosctl-check-${randomBytes(6).toString('hex')}`
  await store.put(testKey, bytesToStream(Buffer.from('delete\n')))

  try {
    await store.delete([testKey])
    await store.delete([getBackupFolder(cluster, '1970-01-01T000000Z-0000') + testKey])
    return true
  } catch (error) {
    if (isFaultOfOneObject(error)) return false
    throw error
  }
}
