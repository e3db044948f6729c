// Finds the running steps that matter before an agent goes down, without asking every agent each time.
import type { NodeName } from '../../../plan/types.ts'
import { oncePerContext } from '../../context/cache.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import { sampleAgents } from '../mesos/sample-agents.ts'
import { listNodesWithUnfinishedStep } from './node.ts'
import { findRunningSteps, type RunningStepWithNode } from './running-steps.ts'
import { readAgentsNeedingAttention, updateAgentsNeedingAttention } from './watched-agents.ts'

/**
 * Remembers which nodes are running a step. The answers stay valid because this run holds the lock, so no other run can
 * start a step. An idle node is not asked again.
 */
interface BusyNodeCache {
  /** The step that each node was running when it last answered. */
  readonly stepByNode: Map<NodeName, RunningStepWithNode>
  /** Nodes that have not answered yet. The value is true if a run is known to have left something there. */
  unanswered?: Map<NodeName, boolean>
}

const getBusyNodeCache = oncePerContext((): BusyNodeCache => ({ stepByNode: new Map() }))

export interface NodesRunningSteps {
  readonly steps: readonly RunningStepWithNode[]
  /** Agents that may still be running a step, but can't be reached. */
  readonly unknown: readonly NodeName[]
}

/**
 * Returns the steps that are running on nodes. Asks the masters, a sample of agents, and agents known to have a step,
 * until each has reported that it runs none.
 * @param agentGroups `recheckNodes` lists more agents to ask, since this run may have left a step there. `liveNodes`
 * lists the agents that are up; the others are asked once they are.
 */
export async function findNodesRunningSteps(
  ctx: ClusterContext,
  agentGroups: { readonly recheckNodes: readonly NodeName[]; readonly liveNodes: ReadonlySet<NodeName> },
): Promise<NodesRunningSteps> {
  const masters = listMasterNames(ctx)
  const busyNodeCache = getBusyNodeCache(ctx)
  busyNodeCache.unanswered ??= await listNodesToQuery(ctx)
  const { stepByNode: known, unanswered } = busyNodeCache
  for (const recheckNodeName of agentGroups.recheckNodes) unanswered.set(recheckNodeName, true)
  const busyBefore = [...known.keys()]
  const queriedNodes = [...new Set([...unanswered.keys(), ...busyBefore])].filter(
    node => masters.includes(node) || (agentGroups.liveNodes.has(node) && ctx.nodes.has(node)),
  )
  const { steps, unknown } = await findRunningSteps(ctx, queriedNodes)
  for (const answeredNode of queriedNodes.filter(node => !unknown.some(unknownNode => unknownNode.node === node))) {
    known.delete(answeredNode)
    unanswered.delete(answeredNode)
  }
  for (const runningStep of steps) known.set(runningStep.node, runningStep)
  const newBusyAgents = steps.flatMap(({ node }) => (masters.includes(node) || busyBefore.includes(node) ? [] : [node]))
  if (newBusyAgents.length > 0) await updateAgentsNeedingAttention(ctx, { add: newBusyAgents })
  return { steps: [...known.values()], unknown: queriedNodes.filter(node => unanswered.get(node) && !known.has(node)) }
}

async function listNodesToQuery(ctx: ClusterContext): Promise<Map<NodeName, boolean>> {
  const [{ agents }, flaggedAgents] = await Promise.all([sampleAgents(ctx), readAgentsNeedingAttention(ctx)])
  const masters = listMasterNames(ctx)
  return new Map([
    ...[...agents.map(({ name }) => name), ...masters].map(node => [node, false] as const),
    ...[...flaggedAgents, ...listNodesWithUnfinishedStep(ctx)].map(node => [node, !masters.includes(node)] as const),
  ])
}
