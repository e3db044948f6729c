// Finds what runs left on nodes, for `status`: steps that still run, and outdated agents.
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { fetchMesosVersion } from '../../clients/mesos/master.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import type { NodeStatus } from '../../cluster/dcos/node.ts'
import { discoverAgents, getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { fetchNodeStatus } from '../../cluster/discovery/nodes/node.ts'
import { findRunningSteps, type RunningStepWithNode } from '../../cluster/discovery/nodes/running-steps.ts'
import { readAgentsNeedingAttention } from '../../cluster/discovery/nodes/watched-agents.ts'
import type { NodeName } from '../../plan/types.ts'

export interface RunningStepsAndOutdatedAgents {
  readonly steps: readonly RunningStepWithNode[]
  /** Agents whose version or configuration differs from the one that all masters share. */
  readonly behind: readonly { readonly node: NodeName; readonly version: string; readonly ofMasters: string }[]
}

interface NodeWithStatus {
  readonly node: NodeName
  readonly status: NodeStatus
}

/** Returns the status of each node. Nodes that don't answer are skipped; other parts of `status` report them. */
async function queryNodes(ctx: ClusterContext, nodeNames: readonly NodeName[]): Promise<readonly NodeWithStatus[]> {
  const nodeStatuses = await mapParallel(nodeNames, maxParallelNodes, async node => {
    const nodeStatus = await fetchNodeStatus(ctx, node).catch(() => undefined)
    return nodeStatus ? [{ node, status: nodeStatus }] : []
  })
  return nodeStatuses.flat()
}

async function findStepsOn(
  ctx: ClusterContext,
  nodeStatuses: readonly NodeWithStatus[],
): Promise<readonly RunningStepWithNode[]> {
  const nodesWithOpenStep = nodeStatuses.flatMap(({ node, status }) => (status.hasOpenStep ? [node] : []))
  return (await findRunningSteps(ctx, nodesWithOpenStep)).steps
}

/** Finds running steps on one master. Each is queried separately, so that a hung master doesn't hide the others. */
export const findRunningStepsOnMaster = async (
  ctx: ClusterContext,
  masterName: NodeName,
): Promise<readonly RunningStepWithNode[]> => findStepsOn(ctx, await queryNodes(ctx, [masterName]))

const maxAgents = 50

/**
 * Finds steps that still run on agents, and agents whose version or configuration differs from the masters'. Queries
 * only suspicious agents: those noted by a run on this host, and those whose Mesos version differs from the leader's.
 */
export async function findRunningStepsAndOutdatedAgents(
  ctx: ClusterContext,
  inRun: readonly NodeName[],
): Promise<RunningStepsAndOutdatedAgents> {
  const [mesosAgents, flagged, leaderMesosVersion] = await Promise.all([
    discoverAgents(ctx),
    readAgentsNeedingAttention(ctx),
    getMesosLeaderClient(ctx).then(fetchMesosVersion),
  ])
  const liveAgents = mesosAgents.filter(({ state }) => state !== 'not active')
  const known = new Set(mesosAgents.map(({ name }) => name))
  const mismatched = liveAgents.flatMap(({ name, version: mesosVersion }) =>
    mesosVersion !== undefined && mesosVersion !== leaderMesosVersion ? [name] : [],
  )
  const chosen = [...new Set([...inRun, ...flagged, ...mismatched])].filter(name => known.has(name)).slice(0, maxAgents)
  if (chosen.length === 0) return { steps: [], behind: [] }
  const [agentStatuses, ofMasters] = await Promise.all([queryNodes(ctx, chosen), queryNodes(ctx, listMasterNames(ctx))])
  return { steps: await findStepsOn(ctx, agentStatuses), behind: findOutdatedAgents(agentStatuses, ofMasters) }
}

function findOutdatedAgents(
  agentStatuses: readonly NodeWithStatus[],
  masterStatuses: readonly NodeWithStatus[],
): RunningStepsAndOutdatedAgents['behind'] {
  const firstMasterStatus = masterStatuses[0]?.status
  const matchesFirstMaster = ({ status }: NodeWithStatus) =>
    status.version === firstMasterStatus?.version && status.packages === firstMasterStatus?.packages
  const masterVersion = firstMasterStatus?.version
  if (masterVersion === undefined || !masterStatuses.every(matchesFirstMaster)) return []
  return agentStatuses
    .filter(agentStatus => !matchesFirstMaster(agentStatus) && !agentStatus.status.brokenSwap)
    .map(({ node, status }) => ({ node, version: status.version ?? 'an unknown version', ofMasters: masterVersion }))
}
