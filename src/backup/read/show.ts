// Implements `backup show`.

import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { assessBackup } from '../../store/assessment.ts'
import { loadAssessedBackup } from './find-backup.ts'
import { backupAssessmentToJson, formatBackupDetails } from './report.ts'
import { getRestoreCommand } from './restore-commands.ts'
import { fetchMasterDcosVersions } from './versions-of-masters.ts'

/**
 * Returns the details of one backup, as text and JSON.
 * @throws DcosctlError CHECK_FAILED; StoreError
 */
export async function showBackup(ctx: ClusterContext, backupName: string | undefined) {
  const [backup, versions] = await Promise.all([loadAssessedBackup(ctx, backupName), fetchMasterDcosVersions(ctx)])
  const assessed = assessBackup(backup, { running: versions })
  const { manifest, signed, verified } = assessed
  const objects = manifest.objects.map(object => ({ ...object, restoreCommand: getRestoreCommand(manifest, object) }))
  const json = { ...manifest, objects, ...backupAssessmentToJson(assessed), signed, ...(verified ? { verified } : {}) }
  return { text: formatBackupDetails(assessed), json, error: undefined }
}
