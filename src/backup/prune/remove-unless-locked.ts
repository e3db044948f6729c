// Removes the folder of a backup, unless the store itself protects it from deletion.
import { formatBytes } from '../../base/text/bytes.ts'
import { deleteBackup, findObjectLockReason, getBackupFolder } from '../../store/backup-folder.ts'
import type { ClusterNameAndId } from '../../store/read-manifest.ts'
import type { Store } from '../../store/store.ts'

/**
 * Returns a summary of what was removed, or the reason why nothing was. `bytes` is the size including unfinished
 * uploads.
 */
export async function removeBackupUnlessLocked(
  store: Store,
  cluster: ClusterNameAndId,
  backup: string,
  bytes?: number,
): Promise<string> {
  const listed = await Array.fromAsync(store.list(getBackupFolder(cluster, backup)))
  const keys = listed.map(({ key }) => key)
  const kept = await findObjectLockReason(store, keys)
  if (kept !== undefined) return kept
  await deleteBackup(store, cluster, backup)
  return `${keys.length} objects, ${formatBytes(bytes ?? listed.reduce((sum, one) => sum + one.bytes, 0))}`
}
