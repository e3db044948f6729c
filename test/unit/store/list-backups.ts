// What a store holds, for tests that only want the manifests.
import {
  assessBackup,
  type BackupAssessment,
  type RunningAndBackupDcosVersions,
} from '../../../src/store/assessment.ts'
import { type AssessedBackup, openCatalog } from '../../../src/store/catalog.ts'
import type { Manifest } from '../../../src/store/manifest.ts'
import type { ClusterNameAndId } from '../../../src/store/read-manifest.ts'
import type { Store } from '../../../src/store/store.ts'

export async function listBackups(store: Store, cluster: ClusterNameAndId) {
  const { assessed, ...others } = await (await openCatalog(store, cluster, { signers: [] })).all()
  return { whole: assessed.map(({ manifest }) => manifest), ...others }
}

type Changed = Partial<Omit<AssessedBackup, keyof BackupAssessment>>

/** As the catalog gives it, if it is signed and the store has all of it. */
export const assessed = (
  manifest: Manifest,
  versions: RunningAndBackupDcosVersions = {},
  changed: Changed = {},
): AssessedBackup =>
  assessBackup(
    {
      backup: manifest.backup,
      manifest,
      signed: { by: 'trusted', name: 'ops@control', fingerprint: 'SHA256:x' } as const,
      written: new Date(manifest.finished),
      verified: undefined,
      restoredAt: undefined,
      hasArchivedObjects: false,
      ...changed,
    },
    versions,
  )
