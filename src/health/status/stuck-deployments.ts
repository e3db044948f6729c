// Finds stuck deployments, why they are stuck, and the last backup before them.

import type { Problem } from '../../base/findings.ts'
import type { MarathonDeployment } from '../../clients/marathon/marathon.ts'
import { listAffectedIds } from '../../clients/marathon/marathon.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { explainWaitingDeployments } from '../../cluster/discovery/mesos/missing-offers.ts'
import { findLastBackupBefore } from '../../cluster/discovery/store/newest-backup.ts'

/** The id of the health check for stuck deployments, and its default limit in minutes, which is our own choice. */
export const stuckDeploymentLimit = { id: 'deployments-end', usual: 15 }

export const getStuckAfterMs = ({ file }: ClusterContext): number =>
  (file.checks.limits[stuckDeploymentLimit.id] ?? stuckDeploymentLimit.usual) * 60_000

export interface StuckDeployment {
  readonly id: string
  readonly since: string
  readonly apps: readonly string[]
  /** Why it waits, if Mesos or Marathon shows that. There is a suggestion if the reason lies with Mesos' allocator. */
  readonly problem: Problem | undefined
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
    explainWaitingDeployments(ctx, overdueDeployments),
    findLastBackupBefore(ctx, oldestStartIsoTime),
  ])
  return overdueDeployments.map(deployment => ({
    id: deployment.id,
    since: deployment.version ?? oldestStartIsoTime,
    apps: listAffectedIds(deployment),
    problem: waitingDeployments.find(({ id }) => id === deployment.id),
    lastGoodBackup: lastBackupBefore,
  }))
}
