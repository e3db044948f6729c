// Looks at the apps that already match their files. Marathon shows a definition from the start of its deployment on.

import type { ComparedApp } from '../../../../runbooks/deploy-apps.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { fetchDeployments, listAffectedIds } from '../../../clients/marathon/marathon.ts'
import { describeUnhealthyApps } from '../../../clients/marathon/unhealthy-apps.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'

/** Returns the ids of those that are still being deployed, and a warning about the others that don't serve. */
export async function inspectUnchangedApps(
  ctx: ClusterContext,
  comparedApps: readonly ComparedApp[],
): Promise<{ readonly deployingIds: readonly string[]; readonly warning?: string }> {
  const unchanged = comparedApps.filter(({ status }) => status === 'same')
  if (unchanged.length === 0) return { deployingIds: [] }
  const { marathon } = await findMarathonLeader(ctx)
  const deployments = await fetchDeployments(marathon)
  const busyIds = new Set(deployments.flatMap(listAffectedIds))
  const listIdle = (kind: ComparedApp['kind']) =>
    unchanged.flatMap(app => (app.kind === kind && !busyIds.has(app.id) ? app.id : []))
  const problems = await describeUnhealthyApps(marathon, { apps: listIdle('app'), pods: listIdle('pod') })
  return {
    deployingIds: unchanged.flatMap(({ id }) => (busyIds.has(id) ? id : [])),
    ...(problems.length > 0 && { warning: `Warning: unchanged, but not healthy: ${formatShortList(problems, '; ')}.` }),
  }
}
