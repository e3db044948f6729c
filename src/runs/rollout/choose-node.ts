// Chooses the next node of a rolling upgrade or restart.

import { formatShortList } from '../../base/text/format.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { fetchAgents, getAgentName } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { findUndrainedUnreachableAgents } from '../../cluster/discovery/mesos/unreachable-agents.ts'
import { findNodesRunningSteps } from '../../cluster/discovery/nodes/busy-nodes.ts'
import { formatRunningStep, runningStepsSuggestion } from '../../cluster/discovery/nodes/running-steps.ts'
import { listAgentsAbsentTooLong, resetAgentUnreachableTimer } from '../../cluster/gates/mesos/agent-absence.ts'
import type { EnginePorts, GateRunInfo, LaneOverview, NextLaneChoice } from '../../engine/ports.ts'
import type { Action } from '../../plan/actions.ts'
import type { Check } from '../../plan/checks.ts'
import { isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import { mapNodesToZones } from '../../plan/facts/zones.ts'
import { listLaneSteps, type NodeName, type RollingPart } from '../../plan/types.ts'
import { getWidth } from '../../plan/width.ts'
import { createConflictFinder } from './conflicts.ts'
import { hasDrainBegun } from './progress.ts'

export const chooseNextNode: EnginePorts<Action, Check, ClusterContext>['choose'] = async (rollingPart, lanes, ctx) => {
  switch (rollingPart.order) {
    case 'by-rank': {
      // A backup should not load the planning of upgrades.
      const { getRolloutStrategy } = await import('./strategy.ts')
      return await getRolloutStrategy(ctx).chooseByRank(lanes.candidates, ctx)
    }
    case 'as-listed':
      return await chooseAgentInOrder(rollingPart, lanes, ctx)
    case 'any':
      return { start: lanes.candidates[0] ?? '', reason: 'next in the list' }
  }
}

/**
 * Chooses the next agent, or waits while too many are down. The limit also counts agents that are down for another
 * reason, or running a step of any run. Drained agents don't count, since no task depends on them.
 */
async function chooseAgentInOrder(
  rolling: RollingPart<Action, Check>,
  { candidates, underWay, failedNodes, droppedNodes, hasVerified: hasPassedGate, listBegun, run }: LaneOverview,
  ctx: ClusterContext,
): Promise<NextLaneChoice> {
  const { lanes: plannedLanes } = rolling
  const atMost = getWidth(rolling, run.rollings?.get(rolling.id)?.changedNodes.length ?? 0)
  const { agents: agentsFromMesos, unreachable } = await fetchAgents(ctx)
  const allAgents = agentsFromMesos.map(mesosAgent => ({ ...mesosAgent, name: getAgentName(ctx, mesosAgent) }))
  const countsTowardLimit = (nodeName: NodeName) => !underWay.includes(nodeName) && !droppedNodes.has(nodeName)
  // Mesos lists a drained agent the same way whether it runs or not, and takes minutes to miss any other.
  const nodesInMaintenance = isMaintenance(rolling) ? listBegun().filter(countsTowardLimit) : []
  const drainedAgent = allAgents.find(
    agent =>
      isAgentDeactivated(agent) &&
      nodesInMaintenance.includes(agent.name) &&
      candidates.includes(agent.name) &&
      (agent.state !== 'deactivated' || hasDrainBegun(run, agent.name)),
  )
  if (drainedAgent && hasStep(rolling, 'drain-agent')) return { start: drainedAgent.name, reason: 'drained already' }
  // Count lost agents only if the run has verified that there were none. Mesos keeps old ids for weeks, and there is no
  // override here as there is at a gate.
  const lost = unreachable > 0 && hasPassedGate('agents-registered') ? await findUndrainedUnreachableAgents(ctx) : []
  const liveAgentNames = new Set(allAgents.flatMap(({ name, state }) => (state === 'not active' ? [] : [name])))
  // Clear agents that are back. No gate does that for a node whose lane has stopped.
  for (const liveName of liveAgentNames) resetAgentUnreachableTimer(ctx, liveName)
  const runningStepSearch = await findNodesRunningSteps(ctx, { recheckNodes: failedNodes, liveNodes: liveAgentNames })
  const runningSteps = runningStepSearch.steps.filter(({ node }) => countsTowardLimit(node))
  const unknownNodes = runningStepSearch.unknown.filter(countsTowardLimit)
  const suggestion = runningStepsSuggestion
  const stepRunningOnMaster = runningSteps.find(({ node }) => listMasterNames(ctx).includes(node))
  if (stepRunningOnMaster) return { wait: formatRunningStep(stepRunningOnMaster), suggestion }

  const allAgentNames = [
    ...plannedLanes.flatMap(({ node }) => (droppedNodes.has(node) ? [] : [node])),
    ...allAgents.map(({ name }) => name),
    ...lost.map(({ node }) => node),
  ]
  const down = new Set(allAgentNames.filter(name => !liveAgentNames.has(name) && !underWay.includes(name)))
  const busy = new Set([...runningSteps.map(({ node }) => node), ...unknownNodes, ...nodesInMaintenance])
  const drained = new Set(allAgents.flatMap(({ name, state }) => (state === 'drained' ? name : [])))
  const { nextNode, obstacle } = await pickAgent(
    rolling,
    { candidates, underWay, nodesInMaintenance, down, busy, drained, run },
    ctx,
  )
  if (!nextNode) return { wait: 'no node is waiting' }
  // Finishing or restarting an agent that is down takes nothing away, however many others are.
  if (down.has(nextNode) && (hasStep(rolling, 'restart-node') || listBegun().includes(nextNode)))
    return { start: nextNode, reason: 'down already' }
  const longAbsentAgents = listAgentsAbsentTooLong(ctx).filter(node => node !== nextNode && !droppedNodes.has(node))
  if (longAbsentAgents.length > 0)
    return {
      wait: `waiting for ${formatShortList(longAbsentAgents)}: Mesos is about to give up on ${longAbsentAgents.length === 1 ? 'it' : 'them'}`,
    }
  const otherDownNodes = [...new Set([...down, ...busy])].filter(downNode => downNode !== nextNode)
  const nodesOut = [...underWay, ...otherDownNodes]
  const nodesOutText = `${formatShortList(nodesOut)} ${nodesOut.length === 1 ? 'is' : 'are'}`
  const wait = nodesOut.length >= atMost ? `at most ${atMost} may be down, and ${nodesOutText}` : obstacle
  if (wait !== undefined) {
    const busyStepTexts = [
      ...runningSteps.filter(({ node }) => node !== nextNode).map(formatRunningStep),
      ...unknownNodes.filter(node => node !== nextNode).map(node => `can't tell whether a step still runs on ${node}`),
    ]
    return busyStepTexts.length === 0
      ? { wait }
      : { wait: `${wait}: ${formatShortList(busyStepTexts, '; ')}`, suggestion }
  }
  const choiceReason = down.has(nextNode) ? 'down already' : 'next in the list'
  return {
    start: nextNode,
    reason: `${choiceReason}; ${nodesOut.length === 0 ? 'no other agent is' : nodesOutText} down`,
  }
}

interface AgentOverview extends Pick<LaneOverview, 'candidates' | 'underWay'> {
  /** Their maintenance has begun, and is not under way. */
  readonly nodesInMaintenance: readonly NodeName[]
  readonly down: ReadonlySet<NodeName>
  readonly busy: ReadonlySet<NodeName>
  readonly drained: ReadonlySet<NodeName>
  readonly run: GateRunInfo
}

/** Returns the best candidate, and why its zone or its tasks make it wait, if they do. */
async function pickAgent(
  rollingPart: RollingPart<Action, Check>,
  { candidates, underWay, nodesInMaintenance, down, busy: possiblyDown, drained, run }: AgentOverview,
  ctx: ClusterContext,
): Promise<{ readonly nextNode?: NodeName; readonly obstacle?: string | undefined }> {
  const takenDownNodes = [...underWay, ...nodesInMaintenance]
  const candidateInMaintenance = candidates.find(candidate => nodesInMaintenance.includes(candidate))
  // Agents that have failed together would wait for each other for ever, so one goes on and its gates decide.
  const nodeToResume = underWay.length === 0 ? candidateInMaintenance : undefined
  // A drained agent has no task left to lose.
  const busyNodes = nodeToResume || candidates.every(node => drained.has(node)) ? [] : takenDownNodes
  const zoneByNode = mapNodesToZones(rollingPart)
  const currentZone = zoneByNode.get(underWay[0] ?? candidateInMaintenance ?? candidates[0] ?? '')
  const sameZoneCandidates = candidates.filter(candidate => zoneByNode.get(candidate) === currentZone)
  const findTaskConflict = await createConflictFinder(ctx, run, rollingPart.lanes, {
    busyNodes,
    candidates: [...sameZoneCandidates, ...candidates.filter(node => down.has(node))],
  })
  // Prefer a node that is down already: upgrading it takes no other agent away.
  const nextNode =
    candidates.find(candidate => down.has(candidate)) ??
    nodeToResume ??
    sameZoneCandidates.find(candidate => !possiblyDown.has(candidate) && !findTaskConflict(candidate)) ??
    sameZoneCandidates[0] ??
    candidates[0]
  if (!nextNode) return {}
  const allDownNodes = new Set(down.has(nextNode) ? takenDownNodes : [...underWay, ...possiblyDown, ...down])
  const nodesDownInOtherZones = [...allDownNodes].filter(node => zoneByNode.get(node) !== zoneByNode.get(nextNode))
  if (nodesDownInOtherZones.length > 0)
    return { nextNode, obstacle: `${nextNode} waits for ${formatShortList(nodesDownInOtherZones)} in another zone` }
  const taskConflictReason = findTaskConflict(nextNode)
  return { nextNode, obstacle: taskConflictReason && `${nextNode} waits, since ${taskConflictReason}` }
}

const hasStep = ({ lanes: [firstLane] }: RollingPart<Action, Check>, stepActionName: Action['type']): boolean =>
  firstLane !== undefined && listLaneSteps(firstLane).some(({ action }) => action.type === stepActionName)

const isMaintenance = (rollingPart: RollingPart<Action, Check>): boolean =>
  hasStep(rollingPart, 'run-command') || hasStep(rollingPart, 'reboot-node')
