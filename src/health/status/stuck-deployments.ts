// Finds stuck deployments, why they are stuck, and the last backup before them.

import type { MarathonDeployment } from '../../clients/marathon/marathon.ts'
import { listAffectedIds } from '../../clients/marathon/marathon.ts'
import { findWaitingDeployments } from '../../clients/marathon/waiting-deployments.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon.ts'
import { findLastBackupBefore } from '../../cluster/discovery/newest-backup.ts'

/** The id of the health check for stuck deployments, and its default limit in minutes, which is our own choice. */
export const stuckDeploymentLimit = { id: 'deployments-end', usual: 15 }

export const getStuckAfterMs = ({ file }: ClusterContext): number =>
  (file.checks.limits[stuckDeploymentLimit.id] ?? stuckDeploymentLimit.usual) * 60_000

export interface StuckDeployment {
  readonly id: string
  readonly since: string
  readonly apps: readonly string[]
  /** The reason why the deployment is waiting, if Marathon reports one. */
  readonly why: string | undefined
  readonly lastGoodBackup: string | undefined
}

export async function findStuckDeployments(
  ctx: ClusterContext,
  deployments: readonly MarathonDeployment[],
): Promise<readonly StuckDeployment[]> {
  const stuckAfterMs = getStuckAfterMs(ctx)
  const overdueDeployments = deployments.filter(({ version }) => Date.now() - Date.parse(version ?? '') > stuckAfterMs)
  const [oldestStartIsoTime] = overdueDeployments.flatMap(({ version }) => version ?? []).toSorted()
  if (oldestStartIsoTime === undefined) return []
  const [waitingDeployments, lastBackupBefore] = await Promise.all([
    findMarathonLeader(ctx).then(
      ({ marathon }) => findWaitingDeployments(marathon, overdueDeployments),
      () => [],
    ),
    findLastBackupBefore(ctx, oldestStartIsoTime),
  ])
  return overdueDeployments.map(deployment => ({
    id: deployment.id,
    since: deployment.version ?? oldestStartIsoTime,
    apps: listAffectedIds(deployment),
    why: waitingDeployments.find(({ id }) => id === deployment.id)?.waitReason,
    lastGoodBackup: lastBackupBefore,
  }))
}
