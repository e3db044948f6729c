// Answers `backup list`.
import type { Report } from '../cli/base-command.ts'
import { examineBackups } from '../store/evidence.ts'
import type { World } from '../world/world.ts'
import { backupTable } from './report.ts'
import { everyRestorable } from './restorable.ts'
import { versionsOfMasters } from './versions-of-masters.ts'

/** @throws StoreError */
export async function backupList(world: World): Promise<Report> {
  const { file, signing } = world
  const store = await world.store()
  const trusted = await signing.trusted()
  const [backups, running] = await Promise.all([examineBackups(store, file.cluster, trusted), versionsOfMasters(file)])
  const { examined, ...shown } = backups
  const json = {
    store: store.where,
    ...shown,
    verified: examined.flatMap(({ verified }) => verified ?? []),
    signatures: examined.map(({ backup, signed }) => ({ backup, ...signed })),
    restorable: examined.map(({ backup, manifest }) => ({ backup, restores: everyRestorable(manifest, running) })),
  }
  return { text: backupTable(backups, running, new Date()), json, ending: undefined }
}
