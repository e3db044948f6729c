// Finds data loss and backup failures that may have notified nobody, for plain `dcosctl check` to mention.
import { findAndDescribeLostBackups } from '../backup/copy/lost-backups.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { withStoreTimeLimit } from '../cluster/context/stores.ts'
import { findNewestBackup } from '../cluster/discovery/newest-backup.ts'
import { getLocalScheduleStatus } from './backup-status.ts'
import type { CauseFoundByRule } from './causes/cause.ts'
import { toDiagnosedCauses } from './causes/diagnose.ts'
import {
  backupLostRule,
  backupScheduleBrokenRule,
  describeBackupScheduleProblem,
} from './causes/upgrades-and-backups.ts'
import type { DiagnosedCause } from './cluster-status.ts'
import { getBackedUpZnodeTreeSize } from './tree-size.ts'
import { describeZnodeLoss, readLiveZnodeTreeSize, znodesLostCauseId } from './znodes-lost.ts'

/**
 * Finds lost znodes, lost backups and a broken backup schedule, and returns them as causes. They don't affect the exit
 * code, because the cluster is healthy.
 */
export async function findUnnoticedLossAndBackupFailures(ctx: ClusterContext): Promise<readonly DiagnosedCause[]> {
  const [lostZnodes, losses, nightly] = await Promise.all([
    findZnodeLoss(ctx).catch(() => []),
    findAndDescribeLostBackups(ctx),
    getLocalScheduleStatus(ctx.file.cluster.name).catch(() => undefined),
  ])
  return [
    ...toDiagnosedCauses(znodesLostCauseId, lostZnodes),
    ...toDiagnosedCauses(backupLostRule.id, losses),
    ...toDiagnosedCauses(backupScheduleBrokenRule.id, describeBackupScheduleProblem(nightly)),
  ]
}

async function findZnodeLoss(ctx: ClusterContext): Promise<readonly CauseFoundByRule[]> {
  if (!ctx.file.store) return []
  const [live, { newest }] = await Promise.all([readLiveZnodeTreeSize(ctx), withStoreTimeLimit(findNewestBackup(ctx))])
  return describeZnodeLoss(live, newest && getBackedUpZnodeTreeSize(newest))
}
