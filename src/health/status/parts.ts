// Queries the cluster-wide sections of `dcosctl status`, each independently.

import { fetchAppStatuses, fetchDeployments, listAffectedIds } from '../../clients/marathon/marathon.ts'
import {
  type ClusterContext,
  createNodeServiceHttpClient,
  listMasterNames,
} from '../../cluster/context/cluster-context.ts'
import { queryNodesUntilOneAnswers } from '../../cluster/discovery/first-that-answers.ts'
import { countRunningTasks, findGhostTasks, type GhostTasks } from '../../cluster/discovery/marathon/ghost-tasks.ts'
import { findRegisteredFrameworks, type RegisteredFrameworks } from '../../cluster/discovery/mesos/frameworks.ts'
import { findAgentsInMaintenance } from '../../cluster/discovery/mesos/maintenance.ts'
import { discoverAgents, fetchAgents } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { findAppsWithoutOffers } from '../../cluster/discovery/mesos/missing-offers.ts'
import { findRefusedAgents, listUnregisteredAgents } from '../../cluster/discovery/mesos/refused-agents.ts'
import { findUnreachableAgents } from '../../cluster/discovery/mesos/unreachable-agents.ts'
import { findLockHolder } from '../../cluster/lock/lock-holder.ts'
import { readLockFromFirstServingMember } from '../../cluster/lock/session.ts'
import { type AgentStatus, isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import { type AgentsSummary, type AppsSummary, getQueryValueIfAnswered, type QueryResult } from './cluster-status.ts'
import { findStuckDeployments } from './stuck-deployments.ts'

export async function getAgentsSummary(ctx: ClusterContext): Promise<AgentsSummary> {
  const agents = await discoverAgents(ctx)
  const sortedAgents = agents.toSorted((a, b) => compareNamesNaturally(a.name, b.name))
  const listAgentsWithStatus = (wantedStatus: AgentStatus) =>
    sortedAgents.flatMap(({ name, state }) => (state === wantedStatus ? [name] : []))
  const mesosAgentListing = await fetchAgents(ctx)
  const unreachableAgents = mesosAgentListing.unreachable > 0 ? await findUnreachableAgents(ctx) : []
  const registeredAgentNames = agents.map(({ name }) => name)
  const absentNames = listUnregisteredAgents(ctx, registeredAgentNames)
  const maintenanceMachines = absentNames.length > 0 ? await findAgentsInMaintenance(ctx) : []
  const maintenanceNames = absentNames.filter(absentName => maintenanceMachines.some(({ node }) => node === absentName))
  const missingAgents = absentNames.filter(absentName => !maintenanceNames.includes(absentName))
  const refusedAgents = await findRefusedAgents(ctx, [...listAgentsWithStatus('not active'), ...missingAgents])
  // Skip inactive agents without a version: they are already reported as inactive.
  const countedAgents = agents.filter(({ version, state }) => version !== undefined || state === 'active')
  const agentsByMesosVersion = Map.groupBy(countedAgents, ({ version }) => version ?? 'unknown')
  const activeAgentNames = new Set(listAgentsWithStatus('active'))
  return {
    active: listAgentsWithStatus('active').length,
    inactive: listAgentsWithStatus('not active'),
    missing: missingAgents.filter(name => !unreachableAgents.some(({ host }) => 'node' in host && host.node === name)),
    twice: listAgentsWithStatus('not active').filter(inactiveAgentName => activeAgentNames.has(inactiveAgentName)),
    inMaintenance: maintenanceNames,
    unreachable: unreachableAgents,
    refused: refusedAgents.map(({ message }) => message),
    refusals: refusedAgents,
    deactivated: sortedAgents
      .filter(isAgentDeactivated)
      .map(({ name, state, drainedSince }) => ({ name, state, ...(drainedSince && { since: drainedSince }) })),
    mesos: Object.fromEntries([...agentsByMesosVersion].map(([mesosVersion, agents]) => [mesosVersion, agents.length])),
    used: mesosAgentListing.used,
  }
}

/** Without one, nobody needs the list of all tasks, which is large. */
export const listSdkSchedulerIds = (apps: Awaited<ReturnType<typeof fetchAppStatuses>>): readonly string[] =>
  apps.flatMap(({ id, labels }) => (labels?.DCOS_COMMONS_API_VERSION === 'v1' ? id : []))

export async function getAppsSummary(ctx: ClusterContext): Promise<AppsSummary> {
  const [appStatuses, runningDeployments] = await queryNodesUntilOneAnswers(listMasterNames(ctx), masterName => {
    const marathonClient = createNodeServiceHttpClient(ctx, masterName, 'marathon')
    return Promise.all([fetchAppStatuses(marathonClient), fetchDeployments(marathonClient)])
  })
  const unhealthyApps = appStatuses.filter(app => app.tasksRunning < app.instances || app.tasksUnhealthy > 0)
  const podCount = appStatuses.filter(({ isPod }) => isPod).length
  const schedulers = listSdkSchedulerIds(appStatuses)
  const deployingIds = [...new Set(runningDeployments.flatMap(listAffectedIds))].toSorted()
  const lackingIds = unhealthyApps.flatMap(({ id, tasksRunning, instances }) =>
    tasksRunning < instances && !deployingIds.includes(id) ? id : [],
  )
  const withoutOffers = await findAppsWithoutOffers(ctx, lackingIds)
  return {
    ...(withoutOffers.length > 0 && { withoutOffers }),
    ...(schedulers.length > 0 && { schedulers }),
    all: appStatuses.length - podCount,
    pods: podCount,
    unhealthy: unhealthyApps.map(({ id }) => id).toSorted(),
    runningTasks: countRunningTasks(appStatuses),
    stuck: await findStuckDeployments(ctx, runningDeployments),
    deploying: {
      deployments: runningDeployments.length,
      apps: deployingIds,
    },
  }
}

/** Also compares Marathon's tasks with those of Mesos, which is no reason to hold up the summary of the apps. */
export async function getFrameworksSummary(
  ctx: ClusterContext,
  pendingAppsResult: Promise<QueryResult<AppsSummary>>,
): Promise<{ readonly frameworks: RegisteredFrameworks; readonly ghosts: readonly GhostTasks[] }> {
  const frameworks = await findRegisteredFrameworks(ctx)
  const { runningTasks = 0 } = getQueryValueIfAnswered(await pendingAppsResult) ?? {}
  return { frameworks, ghosts: await findGhostTasks(ctx, frameworks, runningTasks) }
}

/** Loads the code that describes runs only if there is one. */
export async function getLockSummary(ctx: ClusterContext) {
  const lockHolder = await findLockHolder(ctx, readLockFromFirstServingMember)
  return lockHolder && (await import('./lock-summary.ts')).summarizeLockHolder(ctx, lockHolder)
}
