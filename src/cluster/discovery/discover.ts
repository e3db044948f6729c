// Collects the facts for a plan: versions, leaders, agents and apps. Read-only.

import { withoutLineBreaks } from '../../base/line-breaks.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchAppStatuses, type MarathonAppStatus } from '../../clients/marathon/marathon.ts'
import type { AppTaskCountBaseline } from '../../plan/checks.ts'
import type {
  AgentFacts,
  ClusterFacts,
  ClusterFactsWithoutAgents,
  MasterFacts,
  ServiceWithLeader,
} from '../../plan/facts/facts.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { discoverComponentsToBackUp } from './components/components.ts'
import { findLeadersByMaster } from './leaders.ts'
import { findMarathonLeader } from './marathon/marathon.ts'
import { discoverAgents } from './mesos/mesos-leader.ts'
import { fetchNodeStatus, fetchNodeVersion, maxNodeStatusAgeForPlanningMs } from './nodes/node.ts'
import { NoLeaderError } from './outage.ts'

/**
 * Collects the facts about the masters, Marathon and the optional components, without contacting agents.
 * @throws DcosctlError REFUSED if a master can't be asked, NoLeaderError if no master leads
 */
export async function discoverCluster(ctx: ClusterContext): Promise<ClusterFactsWithoutAgents> {
  const leadsByNode = await findLeadersByMaster(ctx)
  if (![...leadsByNode.values()].some(ledByMaster => ledByMaster.includes('mesos'))) {
    throw new NoLeaderError('No Mesos master leads with a recovered registry.', suggest`find out more:  dcosctl check`)
  }
  const [masterFacts, marathonFacts, componentSources] = await Promise.all([
    discoverMasters(ctx, leadsByNode),
    discoverMarathon(ctx),
    discoverComponentsToBackUp(ctx, leadsByNode),
  ])
  return { cluster: ctx.file.cluster, masters: masterFacts, marathon: marathonFacts, holds: componentSources }
}

/** Like `discoverCluster`, but also logs in to every agent to read its version. */
export async function discoverClusterWithAgents(ctx: ClusterContext): Promise<ClusterFacts> {
  const pendingAgents = discoverAgentFacts(ctx)
  pendingAgents.catch(() => {}) // The masters' error says more.
  return { ...(await discoverCluster(ctx)), agents: await pendingAgents }
}

const discoverMasters = (
  ctx: ClusterContext,
  leadsByNode: ReadonlyMap<NodeName, readonly ServiceWithLeader[]>,
): Promise<readonly MasterFacts[]> =>
  Promise.all(
    listMasterNames(ctx).map(async masterName => {
      const { version, reboots } = await fetchNodeStatus(ctx, masterName, maxNodeStatusAgeForPlanningMs)
      return { name: masterName, version, leads: leadsByNode.get(masterName) ?? [], ...(reboots && { reboots }) }
    }),
  )

async function discoverAgentFacts(ctx: ClusterContext): Promise<readonly AgentFacts[]> {
  const namedAgents = await discoverAgents(ctx)
  const agentFacts = await mapParallel(namedAgents, maxParallelNodes, async ({ name, address, id, state }) => {
    const agentDcosVersion = await fetchNodeVersion(ctx, name) // The check `one-version` reports agents whose version is unknown.
    return { name, address, id, state, version: agentDcosVersion }
  })
  return agentFacts.toSorted((a, b) => compareNamesNaturally(a.name, b.name))
}

export async function discoverMarathon(ctx: ClusterContext): Promise<ClusterFacts['marathon']> {
  const { marathon, info } = await findMarathonLeader(ctx)
  const statuses = await fetchAppStatuses(marathon)
  const packages = statuses.flatMap(({ labels = {} }) => {
    const { DCOS_PACKAGE_NAME: packageName, DCOS_PACKAGE_VERSION: packageVersion } = labels
    return packageName === undefined ? [] : [withoutLineBreaks(`${packageName} ${packageVersion ?? ''}`.trim())]
  })
  return { frameworkId: info.frameworkId, apps: toAppBaselines(statuses), packages: [...new Set(packages)].toSorted() }
}

const toAppBaselines = (appStatuses: readonly MarathonAppStatus[]): readonly AppTaskCountBaseline[] =>
  appStatuses
    .map(app => ({ id: app.id, instances: app.instances, running: app.tasksRunning, unhealthy: app.tasksUnhealthy }))
    .toSorted((a, b) => a.id.localeCompare(b.id))
