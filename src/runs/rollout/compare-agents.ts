// Compares the agents of a plan with those that Mesos has now.
import { errorMessage } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { fetchRegistry } from '../../clients/mesos/registry.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findAgentsInMaintenance } from '../../cluster/discovery/mesos/maintenance.ts'
import {
  discoverAgents,
  fetchAgents,
  getAgentName,
  getMesosLeaderClient,
  type NamedAgent,
  type PlannedAgent,
} from '../../cluster/discovery/mesos/mesos-leader.ts'
import {
  findUndrainedUnreachableAgents,
  findUnreachableAgents,
  getLostAgentName,
} from '../../cluster/discovery/mesos/unreachable-agents.ts'
import { fetchNodeStatus } from '../../cluster/discovery/nodes/node.ts'
import { invalidateRequestCache } from '../../cluster/discovery/request-cache.ts'
import type { NodeMissedByRun } from '../../engine/events.ts'
import type { NodeMembershipProvider, PlannedNodeMissingFromCluster } from '../../engine/ports.ts'
import type { PinnedUpgradeScript } from '../../plan/actions/upgrade.ts'
import type { Action } from '../../plan/actions.ts'
import { listAgentsInPlan, listBaselines } from '../../plan/baselines.ts'
import type { Check, ClusterBaseline } from '../../plan/checks.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { listRollingParts } from '../../plan/estimate.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { listTopLevelParts } from '../../plan/types.ts'

export const mesosAgentMembershipProvider: NodeMembershipProvider<Action, Check, ClusterContext> = {
  async findMissing(plan, ctx, newIds) {
    const planAgents = plannedAgents(plan)?.map(({ node, id }) => ({ node, id: newIds?.get(node) ?? id }))
    if (!planAgents) return []
    const { agents, unreachable } = await fetchAgents(ctx)
    const activeIds = new Set(agents.flatMap(({ id, state }) => (state === 'not active' ? [] : [id])))
    const missingPlanAgents = planAgents.filter(({ id }) => !activeIds.has(id))
    const registry = missingPlanAgents.length === 0 ? undefined : await fetchRegistry(await getMesosLeaderClient(ctx))
    const agentsInMaintenance = missingPlanAgents.length === 0 ? [] : await findAgentsInMaintenance(ctx)
    const goneAgentIds = new Set(registry?.gone.map(({ id }) => id))
    // Include missing agents that are not in the plan, because they block its gates too.
    const plannedAgentIds = new Set(planAgents.map(({ id }) => id))
    const lost = unreachable > 0 ? await findUndrainedUnreachableAgents(ctx) : []
    const unplannedMissingAgents = [
      ...agents.filter(({ id }) => !activeIds.has(id)).map(agent => ({ node: getAgentName(ctx, agent), id: agent.id })),
      ...lost,
    ].filter(({ id }) => !plannedAgentIds.has(id))
    // A machine that is back with a new id is not missing, unless Mesos still counts its old id as lost.
    const liveNames = new Set(agents.flatMap(agent => (activeIds.has(agent.id) ? getAgentName(ctx, agent) : [])))
    const isStillMissing = ({ node, id }: PlannedAgent) =>
      !liveNames.has(node) || goneAgentIds.has(id) || lost.some(agent => agent.id === id)
    const knownIds = new Set([...agents, ...lost, ...(registry?.unreachable ?? [])].map(({ id }) => id))
    return [...missingPlanAgents.filter(isStillMissing), ...unplannedMissingAgents].map(
      ({ node, id }): PlannedNodeMissingFromCluster => ({
        node,
        id,
        isGone: goneAgentIds.has(id),
        ...(!knownIds.has(id) && !goneAgentIds.has(id) && { isUnknown: true }),
        ...(agentsInMaintenance.some(maintenanceAgent => maintenanceAgent.node === node) && { inMaintenance: true }),
      }),
    )
  },

  async findBehind(plan, ctx) {
    const script = findUpgradeScriptInPlan(plan)
    if (!script) return []
    invalidateRequestCache(ctx)
    const plannedAgentIds = new Set(plannedAgents(plan)?.map(({ id }) => id))
    const agentsNotInPlan = (await discoverAgents(ctx)).filter(({ id }) => !plannedAgentIds.has(id))
    const uniqueAgents = [...new Map(agentsNotInPlan.map(agent => [agent.name, agent])).values()]
    const mismatches = await mapParallel(uniqueAgents, maxParallelNodes, agent => compareWithScript(ctx, agent, script))
    const checkedAgentIds = new Set([...plannedAgentIds, ...agentsNotInPlan.map(({ id }) => id)])
    return [...mismatches.flat(), ...(await findLostNewcomers(plan, ctx, checkedAgentIds))]
  },
}

/** Returns agents that joined during the run and became unreachable again. Their version is unknown. */
async function findLostNewcomers(
  plan: DcosPlan,
  ctx: ClusterContext,
  checkedAgentIds: ReadonlySet<string>,
): Promise<readonly NodeMissedByRun[]> {
  if ((await fetchAgents(ctx)).unreachable === 0) return []
  const baselineLostSinceById = new Map(
    listBaselines(plan).flatMap(({ unreachable = [] }) => unreachable.map(({ id, since }) => [id, since])),
  )
  return (await findUnreachableAgents(ctx))
    .filter(({ id, since }) => !checkedAgentIds.has(id) && baselineLostSinceById.get(id) !== since)
    .map(agent => ({
      node: getLostAgentName(agent),
      observed: "is unreachable, and can't be checked",
      lostId: agent.id,
    }))
}

/**
 * Returns the plan's agents, or undefined unless it goes node by node and compares the agents. A reinstall is excluded,
 * since it marks old ids gone itself.
 */
function plannedAgents(plan: DcosPlan): ClusterBaseline['agents'] | undefined {
  const isNodeByNode = listRollingParts(plan).length > 0 || getRunbookTraits(plan).isAlwaysNodeByNode
  return isNodeByNode && listBaselines(plan).length > 0 ? listAgentsInPlan(plan) : undefined
}

/** Returns the script of a plan that upgrades or reconfigures nodes. */
export function findUpgradeScriptInPlan(plan: DcosPlan): PinnedUpgradeScript | undefined {
  const steps = listTopLevelParts(plan).flatMap(part => (part.kind === 'rolling' ? (part.lanes[0]?.parts ?? []) : []))
  return steps.flatMap(lanePart =>
    lanePart.kind === 'step' && lanePart.action.type === 'upgrade-node' ? [lanePart.action.script] : [],
  )[0]
}

async function compareWithScript(
  ctx: ClusterContext,
  { name: agentName }: NamedAgent,
  upgradeScript: PinnedUpgradeScript,
): Promise<readonly NodeMissedByRun[]> {
  try {
    const { version = 'an unknown version', packages: packagesHash } = await fetchNodeStatus(ctx, agentName)
    if (version !== upgradeScript.to) return [{ node: agentName, observed: `runs ${version}` }]
    return upgradeScript.packages === undefined || packagesHash === upgradeScript.packages
      ? []
      : [{ node: agentName, observed: 'has another configuration' }]
  } catch (error) {
    return [{ node: agentName, observed: `can't be checked: ${errorMessage(error).replace(/\.$/, '')}` }]
  }
}
