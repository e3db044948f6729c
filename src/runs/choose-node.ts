// Chooses the next node of a rolling upgrade or restart.

import { formatShortList } from '../base/text/format.ts'
import { type ClusterContext, listMasterNames } from '../cluster/context/cluster-context.ts'
import { findNodesRunningSteps } from '../cluster/discovery/busy-nodes.ts'
import { fetchAgents, getAgentName } from '../cluster/discovery/mesos-leader.ts'
import { formatRunningStep, runningStepsSuggestion } from '../cluster/discovery/running-steps.ts'
import { findUndrainedUnreachableAgents } from '../cluster/discovery/unreachable-agents.ts'
import { listAgentsAbsentTooLong, resetAgentUnreachableTimer } from '../cluster/gates/agent-absence.ts'
import type { EnginePorts, LaneOverview, NextLaneChoice } from '../engine/ports.ts'
import { createConflictFinder } from '../operations/maintain/checks.ts'
import type { Action } from '../plan/actions.ts'
import type { Check } from '../plan/checks.ts'
import type { NodeName, RollingPart } from '../plan/types.ts'
import { mapNodesToZones } from './rollout/zones.ts'

export const chooseNextNode: EnginePorts<Action, Check, ClusterContext>['choose'] = async (rollingPart, lanes, ctx) => {
  switch (rollingPart.order) {
    case 'by-rank': {
      // A backup should not load the planning of upgrades.
      const { getRolloutStrategy } = await import('./rollout-strategy.ts')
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
  { candidates, underWay, failedNodes = [], dropped, hasVerified, listBegun }: LaneOverview,
  ctx: ClusterContext,
): Promise<NextLaneChoice> {
  const { atMost, lanes } = rolling
  const { agents: listedAgents, unreachable } = await fetchAgents(ctx)
  const agents = listedAgents.map(agent => ({ ...agent, name: getAgentName(ctx, agent) }))
  // Count lost agents only if the run has verified that there were none. Mesos keeps old ids for weeks, and there is no
  // override here as there is at a gate.
  const lost = unreachable > 0 && hasVerified?.('agents-registered') ? await findUndrainedUnreachableAgents(ctx) : []
  const liveNodes = new Set(agents.flatMap(({ name, standing }) => (standing === 'not active' ? [] : [name])))
  // Clear agents that are back. No gate does that for a node whose lane has stopped.
  for (const node of liveNodes) resetAgentUnreachableTimer(ctx, node)
  const stepSearch = await findNodesRunningSteps(ctx, { recheckNodes: failedNodes, liveNodes })
  const counts = (node: NodeName) => !underWay.includes(node) && !dropped?.has(node)
  const steps = stepSearch.steps.filter(({ node }) => counts(node))
  const unknownNodes = stepSearch.unknown.filter(counts)
  const remedy = runningStepsSuggestion
  const masterStep = steps.find(({ node }) => listMasterNames(ctx).includes(node))
  if (masterStep) return { wait: formatRunningStep(masterStep), remedy }

  const knownNodes = [
    ...lanes.flatMap(({ node }) => (dropped?.has(node) ? [] : [node])),
    ...agents.map(({ name }) => name),
    ...lost.map(({ node }) => node),
  ]
  const down = new Set(knownNodes.filter(node => !liveNodes.has(node) && !underWay.includes(node)))
  // Mesos lists a drained agent the same way whether it runs or not, and takes minutes to miss any other.
  const inMaintenance = isMaintenance(rolling) ? (listBegun?.() ?? []).filter(counts) : []
  const stillDrained = agents.find(
    ({ name, standing }) => standing.startsWith('drain') && inMaintenance.includes(name) && candidates.includes(name),
  )
  if (stillDrained) return { start: stillDrained.name, reason: 'drained already' }
  const busy = new Set([...steps.map(({ node }) => node), ...unknownNodes, ...inMaintenance])
  const zoneByNode = mapNodesToZones(rolling)
  const zone = zoneByNode.get(underWay[0] ?? candidates.find(node => inMaintenance.includes(node)) ?? candidates[0] ?? '')
  const findConflict = await createConflictFinder(
    ctx,
    lanes,
    underWay.length > 0 ? [...underWay, ...inMaintenance.filter(node => !candidates.includes(node))] : [],
  )
  const inZone = candidates.filter(node => zoneByNode.get(node) === zone)
  // Prefer a node that is down already: upgrading it takes no other agent away.
  const nextNode =
    candidates.find(node => down.has(node)) ??
    inZone.find(node => !busy.has(node) && !findConflict(node)) ??
    inZone[0] ??
    candidates[0]
  if (!nextNode) return { wait: 'no node is waiting' }
  const overdueNodes = listAgentsAbsentTooLong(ctx).filter(node => node !== nextNode && !dropped?.has(node))
  if (overdueNodes.length > 0)
    return {
      wait: `waiting for ${formatShortList(overdueNodes)}: Mesos is about to give up on ${overdueNodes.length === 1 ? 'it' : 'them'}`,
    }
  const otherNodes = [...new Set([...down, ...busy])].filter(node => node !== nextNode)
  if (underWay.length + otherNodes.length >= atMost) {
    const wait = `at most ${atMost} may be down, and ${formatShortList([...underWay, ...otherNodes])} ${underWay.length + otherNodes.length === 1 ? 'is' : 'are'}`
    const reasons = [
      ...steps.filter(({ node }) => node !== nextNode).map(formatRunningStep),
      ...unknownNodes.filter(node => node !== nextNode).map(node => `can't tell whether a step still runs on ${node}`),
    ]
    return reasons.length === 0 ? { wait } : { wait: `${wait}: ${formatShortList(reasons, '; ')}`, remedy }
  }
  const elsewhere = [...underWay, ...(down.has(nextNode) ? [] : otherNodes)].filter(
    node => zoneByNode.get(node) !== zoneByNode.get(nextNode),
  )
  if (elsewhere.length > 0) return { wait: `${nextNode} waits for ${formatShortList(elsewhere)} in another zone` }
  const conflict = findConflict(nextNode)
  if (conflict !== undefined) return { wait: `${nextNode} waits, since ${conflict}` }
  const reason = down.has(nextNode) ? 'down already' : 'next in the list'
  return {
    start: nextNode,
    reason: `${reason}; ${otherNodes.length === 0 ? 'no other agent is down' : `${formatShortList(otherNodes)} ${otherNodes.length === 1 ? 'is' : 'are'} down`}`,
  }
}

const isMaintenance = ({ lanes: [lane] }: RollingPart<Action, Check>): boolean =>
  lane?.parts.some(part => part.kind === 'step' && ['run-command', 'reboot-node'].includes(part.action.do)) ?? false
