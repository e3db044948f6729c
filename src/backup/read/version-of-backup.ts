// Finds the DC/OS version that a backup was taken from.

import { loadAgeDecrypter } from '../../cluster/config/identity-file.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { Manifest } from '../../store/manifest.ts'
import { readBackupObject } from '../../store/open-object.ts'
import { getBackupDcosVersions } from '../../store/restorable.ts'
import { findDamagedObjects } from '../../store/verify-backup.ts'
import { summarizeNodeFilesArchive } from '../objects/node-files.ts'

/**
 * Returns the DC/OS versions in the manifest or, if it is too old to have them, in a master's files. Empty if those
 * can't be read either.
 */
export async function readBackupDcosVersions(
  ctx: ClusterContext,
  manifest: Manifest,
  ageKeyPath: string | undefined,
): Promise<readonly string[]> {
  const dcosVersionsInManifest = getBackupDcosVersions(manifest)
  const nodeFiles = manifest.objects.find(({ content }) => content.kind === 'node-files')
  if (dcosVersionsInManifest.length > 0 || !nodeFiles) return dcosVersionsInManifest
  const isEncrypted = nodeFiles.name.endsWith('.age')
  if (isEncrypted && ageKeyPath === undefined) return []
  const decrypt = isEncrypted && ageKeyPath !== undefined ? await loadAgeDecrypter(ageKeyPath) : undefined
  const backupRef = { store: await ctx.store(), cluster: ctx.file.cluster.name, backup: manifest.backup }
  try {
    const { version } = await summarizeNodeFilesArchive(readBackupObject(backupRef, nodeFiles, decrypt))
    return version === undefined ? [] : [version]
  } catch (error) {
    // If only these files are damaged, the rest can still be restored: the version is just unknown.
    if ((await findDamagedObjects(backupRef.store, backupRef.cluster, manifest, [nodeFiles])).length === 0) throw error
    return []
  }
}
