// Removes the folder of a backup, unless the store itself protects it from deletion.
import { sayBytes } from '../../base/text/bytes.ts'
import { backupFolder, deleteBackup, keptByStore } from '../../store/backup-folder.ts'
import type { Cluster } from '../../store/backups.ts'
import { gathered } from '../../store/bytes.ts'
import type { Store } from '../../store/store.ts'

/**
 * Returns a summary of what was removed, or the reason why nothing was. `bytes` is the size including unfinished
 * uploads.
 */
export async function removeUnlessKept(
  store: Store,
  cluster: Cluster,
  backup: string,
  bytes?: number,
): Promise<string> {
  const listed = await gathered(store.list(backupFolder(cluster, backup)))
  const keys = listed.map(({ key }) => key)
  const kept = await keptByStore(store, keys)
  if (kept !== undefined) return kept
  await deleteBackup(store, cluster, backup)
  return `${keys.length} objects, ${sayBytes(bytes ?? listed.reduce((sum, one) => sum + one.bytes, 0))}`
}
