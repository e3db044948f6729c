// What plain `dcosctl check` says beside its checks: failures of backups that may have notified nobody.
import { describeLosses } from '../copies/lost.ts'
import type { World } from '../world/world.ts'
import { nightlyHere } from './backup-status.ts'
import type { Found } from './causes/cause.ts'
import { asSentence } from './causes/diagnose.ts'
import { backupLost, describeSchedule, scheduleBroken } from './causes/upkeep.ts'
import type { Cause } from './cluster-status.ts'

/** They are no reason for an exit code: the cluster is healthy. */
export async function findSilentFailures(world: World): Promise<readonly Cause[]> {
  const [losses, nightly] = await Promise.all([
    describeLosses(world),
    nightlyHere(world.file.cluster.name).catch(() => undefined),
  ])
  const causes = (id: string, found: readonly Found[]) =>
    found.map(({ says, next }) => ({ id, nodes: [], says: asSentence(says), next, explains: [] }))
  return [...causes(backupLost.id, losses), ...causes(scheduleBroken.id, describeSchedule(nightly))]
}
