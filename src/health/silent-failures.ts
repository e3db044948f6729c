// Finds data loss and backup failures that may have notified nobody, for plain `dcosctl check` to mention.
import { findAndDescribeLostBackups } from '../backup/copy/lost.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { withStoreTimeLimit } from '../cluster/context/stores.ts'
import { findNewestBackup } from '../cluster/discovery/newest-backup.ts'
import { getLocalScheduleStatus } from './backup-status.ts'
import type { DetectedCause } from './causes/cause.ts'
import { toCauses } from './causes/diagnose.ts'
import { backupLostRule, describeScheduleProblem, scheduleBrokenRule } from './causes/upkeep.ts'
import type { DiagnosedCause } from './cluster-status.ts'
import { getBackedUpTreeSize } from './tree-size.ts'
import { describeZnodeLoss, readLiveTreeSize, znodesLostCauseId } from './znodes-lost.ts'

/**
 * Finds lost znodes, lost backups and a broken backup schedule, and returns them as causes. They don't affect the exit
 * code, because the cluster is healthy.
 */
export async function findSilentFailures(ctx: ClusterContext): Promise<readonly DiagnosedCause[]> {
  const [lostZnodes, losses, nightly] = await Promise.all([
    findZnodeLoss(ctx).catch(() => []),
    findAndDescribeLostBackups(ctx),
    getLocalScheduleStatus(ctx.file.cluster.name).catch(() => undefined),
  ])
  return [
    ...toCauses(znodesLostCauseId, lostZnodes),
    ...toCauses(backupLostRule.id, losses),
    ...toCauses(scheduleBrokenRule.id, describeScheduleProblem(nightly)),
  ]
}

async function findZnodeLoss(ctx: ClusterContext): Promise<readonly DetectedCause[]> {
  if (!ctx.file.store) return []
  const [live, { newest }] = await Promise.all([readLiveTreeSize(ctx), withStoreTimeLimit(findNewestBackup(ctx))])
  return describeZnodeLoss(live, newest && getBackedUpTreeSize(newest))
}
