// Tells the operator once that backups lack the bootstrap host's genconf. Nothing has failed, so it is no warning.

import { withClusterFromFile } from '../../cli/open-cluster.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { getContextForStore } from '../../cluster/context/stores.ts'
import { isFinishedBackupFolder, listBackupFolders } from '../../store/folders.ts'
import type { Manifest } from '../../store/manifest.ts'

const unsavedGenconfNote =
  'Backups don\'t save the bootstrap host\'s folder genconf. To include it, set "bootstrap" in the cluster file.'

/** Returns the note for the first backup in a store. Later, `dcosctl check backup-complete` says it. */
export async function findGenconfNotes(
  file: ClusterFile,
  storeName: string,
  { absent }: Manifest,
): Promise<readonly string[]> {
  if (file.bootstrap || !absent.some(({ what }) => what === 'bootstrap genconf')) return []

  // The backup is stored, so a listing that fails must not fail the command.
  const folders = await withClusterFromFile(file, async ctx =>
    listBackupFolders(await getContextForStore(ctx, storeName).store(), file.cluster.name),
  ).catch(() => [])
  return folders.filter(isFinishedBackupFolder).length > 1 ? [] : [unsavedGenconfNote]
}
