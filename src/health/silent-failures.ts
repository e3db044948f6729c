// Finds data loss and backup failures that may have notified nobody, for plain `dcosctl check` to mention.
import { describeLosses } from '../backup/copy/lost.ts'
import { withStoreTimeLimit } from '../cluster/context/stores.ts'
import type { World } from '../cluster/context/world.ts'
import { newestBackup } from '../cluster/discovery/newest-backup.ts'
import { nightlyHere } from './backup-status.ts'
import type { Found } from './causes/cause.ts'
import { asCauses } from './causes/diagnose.ts'
import { backupLost, describeSchedule, scheduleBroken } from './causes/upkeep.ts'
import type { Cause } from './cluster-status.ts'
import { backedUpTree } from './tree-size.ts'
import { describeZnodeLoss, readLiveTree, znodesLostId } from './znodes-lost.ts'

/** Returns the problems as causes. They don't affect the exit code, because the cluster is healthy. */
export async function findSilentFailures(world: World): Promise<readonly Cause[]> {
  const [lostZnodes, losses, nightly] = await Promise.all([
    findZnodeLoss(world).catch(() => []),
    describeLosses(world),
    nightlyHere(world.file.cluster.name).catch(() => undefined),
  ])
  return [
    ...asCauses(znodesLostId, lostZnodes),
    ...asCauses(backupLost.id, losses),
    ...asCauses(scheduleBroken.id, describeSchedule(nightly)),
  ]
}

async function findZnodeLoss(world: World): Promise<readonly Found[]> {
  if (!world.file.store) return []
  const [live, { newest }] = await Promise.all([readLiveTree(world), withStoreTimeLimit(newestBackup(world))])
  return describeZnodeLoss(live, newest && backedUpTree(newest))
}
