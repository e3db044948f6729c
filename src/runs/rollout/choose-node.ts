// Chooses the next node of a rolling upgrade or restart.

import { formatShortList } from '../../base/text/format.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { fetchAgents, getAgentName } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { findUndrainedUnreachableAgents } from '../../cluster/discovery/mesos/unreachable-agents.ts'
import { findNodesRunningSteps, type NodesRunningSteps } from '../../cluster/discovery/nodes/busy-nodes.ts'
import { formatRunningStep, runningStepsSuggestion } from '../../cluster/discovery/nodes/running-steps.ts'
import { listAgentsAbsentTooLong, resetAgentUnreachableTimer } from '../../cluster/gates/mesos/agent-absence.ts'
import type { EnginePorts, LaneOverview, NextLaneChoice } from '../../engine/ports.ts'
import type { Action } from '../../plan/actions.ts'
import type { Check } from '../../plan/checks.ts'
import { type AgentStatus, isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import { mapNodesToZones } from '../../plan/facts/zones.ts'
import { listLaneSteps, type NodeName, type RollingPart } from '../../plan/types.ts'
import { getWidth } from '../../plan/width.ts'
import { createConflictFinder } from './conflicts.ts'
import { hasDrainBegun } from './progress.ts'

export const chooseNextNode: EnginePorts<Action, Check, ClusterContext>['choose'] = async (rollingPart, lanes, ctx) => {
  switch (rollingPart.order) {
    case 'by-rank': {
      // The strategy is imported late, so that a backup does not load the planning of upgrades.
      const { getRolloutStrategy } = await import('./strategy.ts')
      return await getRolloutStrategy(ctx).chooseByRank(lanes.candidates, ctx)
    }
    case 'as-listed':
      return await chooseAgentInOrder(rollingPart, lanes, ctx)
    case 'any':
      return { start: lanes.candidates[0] ?? '', reason: 'next in the list' }
  }
}

type Rolling = RollingPart<Action, Check>

interface NamedAgent {
  readonly name: NodeName
  readonly state: AgentStatus
}

/** How the agents stand before a choice. */
interface AgentSurvey {
  /** In a rollout of commands or reboots: the agents whose lane has stopped halfway. */
  readonly nodesInMaintenance: readonly NodeName[]
  /** The agents that are not connected to Mesos, except those whose lane is under way. */
  readonly down: ReadonlySet<NodeName>
  /** The agents that may be down although Mesos does not say so: they are in maintenance, or a step may run there. */
  readonly busy: ReadonlySet<NodeName>
  readonly drained: ReadonlySet<NodeName>
  /** The steps that run on nodes whose lane is not under way, and the nodes that could not be asked for theirs. */
  readonly runningSteps: NodesRunningSteps['steps']
  readonly unknownNodes: readonly NodeName[]
}

/**
 * Chooses the next agent, or waits while too many are down. The limit also counts agents that are down for another
 * reason, or running a step of any run. Drained agents don't count, since no task depends on them.
 */
async function chooseAgentInOrder(rolling: Rolling, lanes: LaneOverview, ctx: ClusterContext): Promise<NextLaneChoice> {
  const atMost = getWidth(rolling, lanes.run.rollings?.get(rolling.id)?.changedNodes.length ?? 0)
  const { agents: agentsFromMesos, unreachable } = await fetchAgents(ctx)
  const agents = agentsFromMesos.map(agent => ({ name: getAgentName(ctx, agent), state: agent.state }))
  const nodesInMaintenance = listNodesInMaintenance(rolling, lanes)

  const drainedAgent = agents.find(agent => isLeftDrained(agent, lanes, nodesInMaintenance))
  if (drainedAgent && hasStep(rolling, 'drain-agent')) return { start: drainedAgent.name, reason: 'drained already' }

  const survey = await surveyAgents(ctx, rolling, lanes, { agents, unreachable, nodesInMaintenance })
  const stepOnMaster = survey.runningSteps.find(({ node }) => listMasterNames(ctx).includes(node))
  if (stepOnMaster) return { wait: formatRunningStep(stepOnMaster), suggestion: runningStepsSuggestion }

  const { nextNode, obstacle } = await pickAgent(ctx, rolling, lanes, survey)
  if (!nextNode) return { wait: 'no node is waiting' }

  // Finishing or restarting an agent that is down takes nothing away, however many others are.
  if (survey.down.has(nextNode) && (hasStep(rolling, 'restart-node') || lanes.listBegun().includes(nextNode)))
    return { start: nextNode, reason: 'down already' }

  return (
    waitForLongAbsentAgents(ctx, lanes, nextNode) ?? startWithinLimit(nextNode, lanes, survey, { atMost, obstacle })
  )
}

/** A lane that is under way is counted as such, and a node that has left the run is not counted at all. */
const isOutsideActiveLanes = (node: NodeName, { underWay, droppedNodes }: LaneOverview): boolean =>
  !underWay.includes(node) && !droppedNodes.has(node)

/**
 * Goes by the journal, since Mesos lists a drained agent the same way whether it runs or not, and takes minutes to miss
 * any other.
 */
function listNodesInMaintenance(rolling: Rolling, lanes: LaneOverview): readonly NodeName[] {
  if (!isMaintenance(rolling)) return []
  return lanes.listBegun().filter(node => isOutsideActiveLanes(node, lanes))
}

/** True for a candidate whose lane has stopped during or after its drain. Finishing that lane ends no further task. */
function isLeftDrained(agent: NamedAgent, lanes: LaneOverview, nodesInMaintenance: readonly NodeName[]): boolean {
  if (!isAgentDeactivated(agent)) return false
  if (!nodesInMaintenance.includes(agent.name) || !lanes.candidates.includes(agent.name)) return false
  // An agent is also deactivated before its drain, while its instances move.
  return agent.state !== 'deactivated' || hasDrainBegun(lanes.run, agent.name)
}

async function surveyAgents(
  ctx: ClusterContext,
  rolling: Rolling,
  lanes: LaneOverview,
  known: { agents: readonly NamedAgent[]; unreachable: number; nodesInMaintenance: readonly NodeName[] },
): Promise<AgentSurvey> {
  const { agents, unreachable, nodesInMaintenance } = known

  // Count lost agents only if the run has verified that there were none. Mesos keeps old ids for weeks, and there is no
  // override here as there is at a gate.
  const countsLostAgents = unreachable > 0 && lanes.hasVerified('agents-registered')
  const lost = countsLostAgents ? await findUndrainedUnreachableAgents(ctx) : []

  const liveNodes = new Set(agents.filter(({ state }) => state !== 'not active').map(({ name }) => name))
  // The timers of agents that are back are cleared here, since no gate does that for a node whose lane has stopped.
  for (const liveNode of liveNodes) resetAgentUnreachableTimer(ctx, liveNode)

  const { steps, unknown } = await findNodesRunningSteps(ctx, { recheckNodes: lanes.failedNodes, liveNodes })
  const runningSteps = steps.filter(({ node }) => isOutsideActiveLanes(node, lanes))
  const unknownNodes = unknown.filter(node => isOutsideActiveLanes(node, lanes))

  const allNodes = [
    ...rolling.lanes.map(({ node }) => node).filter(node => !lanes.droppedNodes.has(node)),
    ...agents.map(({ name }) => name),
    ...lost.map(({ node }) => node),
  ]
  return {
    nodesInMaintenance,
    down: new Set(allNodes.filter(node => !liveNodes.has(node) && !lanes.underWay.includes(node))),
    busy: new Set([...runningSteps.map(({ node }) => node), ...unknownNodes, ...nodesInMaintenance]),
    drained: new Set(agents.filter(({ state }) => state === 'drained').map(({ name }) => name)),
    runningSteps,
    unknownNodes,
  }
}

/** No further agent goes down while Mesos is about to give up on another one of the run. */
function waitForLongAbsentAgents(
  ctx: ClusterContext,
  { droppedNodes }: LaneOverview,
  nextNode: NodeName,
): NextLaneChoice | undefined {
  const absent = listAgentsAbsentTooLong(ctx).filter(node => node !== nextNode && !droppedNodes.has(node))
  if (absent.length === 0) return undefined

  const pronoun = absent.length === 1 ? 'it' : 'them'
  return { wait: `waiting for ${formatShortList(absent)}: Mesos is about to give up on ${pronoun}` }
}

/** Starts the node if fewer than `atMost` others are under way, down or busy, and it has no obstacle of its own. */
function startWithinLimit(
  nextNode: NodeName,
  { underWay }: LaneOverview,
  survey: AgentSurvey,
  { atMost, obstacle }: { readonly atMost: number; readonly obstacle: string | undefined },
): NextLaneChoice {
  const { down, busy } = survey
  const otherDownNodes = [...new Set([...down, ...busy])].filter(downNode => downNode !== nextNode)
  const nodesOut = [...underWay, ...otherDownNodes]
  const nodesOutText = `${formatShortList(nodesOut)} ${nodesOut.length === 1 ? 'is' : 'are'}`

  if (nodesOut.length >= atMost)
    return waitNamingSteps(`at most ${atMost} may be down, and ${nodesOutText}`, nextNode, survey)
  if (obstacle !== undefined) return waitNamingSteps(obstacle, nextNode, survey)

  const choiceReason = down.has(nextNode) ? 'down already' : 'next in the list'
  const othersText = nodesOut.length === 0 ? 'no other agent is' : nodesOutText
  return { start: nextNode, reason: `${choiceReason}; ${othersText} down` }
}

/** Adds the steps that may run on other nodes to the reason for a wait, since Mesos shows nothing wrong with those. */
function waitNamingSteps(
  wait: string,
  nextNode: NodeName,
  { runningSteps, unknownNodes }: AgentSurvey,
): NextLaneChoice {
  const stepTexts = [
    ...runningSteps.filter(({ node }) => node !== nextNode).map(formatRunningStep),
    ...unknownNodes.filter(node => node !== nextNode).map(node => `can't tell whether a step still runs on ${node}`),
  ]
  if (stepTexts.length === 0) return { wait }
  return { wait: `${wait}: ${formatShortList(stepTexts, '; ')}`, suggestion: runningStepsSuggestion }
}

/** Returns the best candidate, and why its zone or its tasks make it wait, if they do. */
async function pickAgent(
  ctx: ClusterContext,
  rolling: Rolling,
  lanes: LaneOverview,
  survey: AgentSurvey,
): Promise<{ readonly nextNode?: NodeName; readonly obstacle?: string | undefined }> {
  const { candidates, underWay, run } = lanes
  const { nodesInMaintenance, down, busy, drained } = survey

  const candidateInMaintenance = candidates.find(candidate => nodesInMaintenance.includes(candidate))
  // Agents that have failed together would wait for each other for ever, so one goes on and its gates decide.
  const nodeToResume = underWay.length === 0 ? candidateInMaintenance : undefined

  const zoneByNode = mapNodesToZones(rolling)
  const currentZone = zoneByNode.get(underWay[0] ?? candidateInMaintenance ?? candidates[0] ?? '')
  const sameZoneCandidates = candidates.filter(candidate => zoneByNode.get(candidate) === currentZone)
  const downCandidates = candidates.filter(candidate => down.has(candidate))

  // A drained agent has no task left to lose, so it conflicts with no other agent.
  const ignoresOtherAgents = Boolean(nodeToResume) || candidates.every(node => drained.has(node))
  const findTaskConflict = await createConflictFinder(ctx, run, rolling.lanes, {
    busyNodes: ignoresOtherAgents ? [] : [...underWay, ...nodesInMaintenance],
    candidates: [...sameZoneCandidates, ...downCandidates],
  })

  // A node that is down already goes first, since working on it takes no other agent away.
  const nextNode =
    downCandidates[0] ??
    nodeToResume ??
    sameZoneCandidates.find(candidate => !busy.has(candidate) && !findTaskConflict(candidate)) ??
    sameZoneCandidates[0] ??
    candidates[0]
  if (!nextNode) return {}

  const nodesDownInOtherZones = listNodesThatHoldTheirZone(nextNode, lanes, survey).filter(
    node => zoneByNode.get(node) !== zoneByNode.get(nextNode),
  )
  if (nodesDownInOtherZones.length > 0)
    return { nextNode, obstacle: `${nextNode} waits for ${formatShortList(nodesDownInOtherZones)} in another zone` }

  const taskConflictReason = findTaskConflict(nextNode)
  return { nextNode, obstacle: taskConflictReason && `${nextNode} waits, since ${taskConflictReason}` }
}

/** Only one zone may have agents down. A node that is down already waits only for those that this run has taken down. */
function listNodesThatHoldTheirZone(
  nextNode: NodeName,
  { underWay }: LaneOverview,
  { nodesInMaintenance, down, busy }: AgentSurvey,
): readonly NodeName[] {
  if (down.has(nextNode)) return [...new Set([...underWay, ...nodesInMaintenance])]
  return [...new Set([...underWay, ...busy, ...down])]
}

const hasStep = ({ lanes: [firstLane] }: Rolling, stepActionName: Action['type']): boolean =>
  firstLane !== undefined && listLaneSteps(firstLane).some(({ action }) => action.type === stepActionName)

const isMaintenance = (rollingPart: Rolling): boolean =>
  hasStep(rollingPart, 'run-command') || hasStep(rollingPart, 'reboot-node')
