// Implements `backup show`.

import type { World } from '../../cluster/context/world.ts'
import { assessBackup } from '../../store/assessment.ts'
import { assessedBackup } from './find-backup.ts'
import { assessmentJson, backupText } from './report.ts'
import { versionsOfMasters } from './versions-of-masters.ts'

/** @throws DcosctlError CHECK_FAILED; StoreError */
export async function showBackup(world: World, named: string | undefined) {
  const [found, running] = await Promise.all([assessedBackup(world, named), versionsOfMasters(world.file)])
  const assessed = assessBackup(found, { running })
  const { manifest, signed, verified } = assessed
  const json = { ...manifest, ...assessmentJson(assessed), signed, ...(verified ? { verified } : {}) }
  return { text: backupText(assessed), json, ending: undefined }
}
