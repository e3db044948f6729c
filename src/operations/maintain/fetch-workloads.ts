// Asks Mesos where the tasks run, and Marathon how many of them are healthy.

import { fetchAppHealth } from '../../clients/marathon/app-health.ts'
import { parseMarathonTaskId } from '../../clients/marathon/task-id.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { fetchFrameworkTasks } from '../../cluster/discovery/framework-tasks.ts'
import { getLedgerSettings } from '../../cluster/discovery/ledger-settings.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon.ts'
import { discoverAgents } from '../../cluster/discovery/mesos-leader.ts'
import { fetchLiveApps } from '../apps/app-sources.ts'
import { groupRunningTasks, readAvailabilityRules } from '../nodes/drain-impact.ts'
import type { Workload } from './workloads.ts'

/** The tasks of a pod's instance count as one. */
const countInstances = (tasks: readonly { readonly id: string }[]): number =>
  new Set(tasks.map(({ id }) => parseMarathonTaskId(id)?.instanceId ?? id)).size

export async function fetchWorkloads(ctx: ClusterContext): Promise<readonly Workload[]> {
  const { marathon, info } = await findMarathonLeader(ctx)
  // Mesos first: a task that ends between the two answers then counts as going, and never as staying.
  const mesosTasks = await fetchFrameworkTasks(ctx)
  const [apps, agents] = await Promise.all([fetchAppHealth(marathon), discoverAgents(ctx)])
  // For minutes, Mesos and Marathon still count the tasks of an agent that has disconnected.
  const inactiveAgentIds = new Set(agents.flatMap(({ id, standing }) => (standing === 'not active' ? id : [])))
  const liveApps = apps.some(({ app }) => !app) ? await fetchLiveApps(ctx) : []
  const definitionById = new Map(liveApps.map(pod => [pod.id, pod.definition]))
  const appsById = new Map(apps.map(app => [app.id, app]))
  const appIdByFrameworkName = new Map(
    apps.flatMap(({ id, app: { labels } = {} }) =>
      labels?.DCOS_COMMONS_API_VERSION === 'v1'
        ? [[labels.DCOS_PACKAGE_FRAMEWORK_NAME ?? labels.DCOS_SERVICE_NAME, id]]
        : [],
    ),
  )
  return [...groupRunningTasks(mesosTasks, info.frameworkId)].flatMap(([name, group]): Workload | [] => {
    const appStatus = group.every(({ framework }) => framework.id === info.frameworkId) ? appsById.get(name) : undefined
    // The tasks of a deleted app end anyway.
    const isOfApp = group.every(({ id, framework }) => framework.id === info.frameworkId && parseMarathonTaskId(id))
    if (isOfApp && (!appStatus || getLedgerSettings(ctx.file).isIgnored(name))) return []
    const { isBound, atLeast } = readAvailabilityRules(appStatus?.app ?? definitionById.get(name))
    const runningCount = countInstances(group)
    // Marathon keeps the last result of a health check when an instance with a volume starts again, and Mesos does not.
    const doubtful = group.filter(({ agentId, isServing }) => !isServing || inactiveAgentIds.has(agentId))
    // Those may well serve, so the app never counts as one that has nothing to lose.
    const servingCount = Math.max(1, runningCount - countInstances(doubtful))
    return {
      name,
      isApp: appStatus !== undefined,
      countByAgentId: new Map(
        [...Map.groupBy(group, ({ agentId }) => agentId)].map(([agentId, onAgent]) => [
          agentId,
          countInstances(onAgent),
        ]),
      ),
      wantedCount: appStatus?.instances ?? runningCount,
      healthyCount: Math.min(appStatus?.healthy ?? runningCount, servingCount),
      minHealthyCount: atLeast,
      hasLocalVolume: isBound,
      schedulerAppId: appStatus ? undefined : appIdByFrameworkName.get(name),
    }
  })
}
