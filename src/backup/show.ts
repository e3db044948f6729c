// Answers `backup show`.
import { whoSigned } from '../store/signed.ts'
import { readVerified } from '../store/verified.ts'
import type { World } from '../world/world.ts'
import { readableBackup } from './find-backup.ts'
import { backupText } from './report.ts'
import { everyRestorable } from './restorable.ts'
import { versionsOfMasters } from './versions-of-masters.ts'

/** @throws DcosctlError CHECK_FAILED; StoreError */
export async function showBackup(world: World, named: string | undefined) {
  const store = await world.store()
  const { cluster } = world.file
  const [manifest, running] = await Promise.all([readableBackup(store, cluster, named), versionsOfMasters(world.file)])
  const trusted = await world.signing.trusted()
  const verified = await readVerified(store, cluster, manifest.backup, trusted)
  const signed = await whoSigned(store, cluster.name, manifest, trusted)
  const json = { ...manifest, restores: everyRestorable(manifest, running), signed, ...(verified ? { verified } : {}) }
  return { text: backupText(manifest, signed, verified, running), json, ending: undefined }
}
