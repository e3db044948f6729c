// Checks how Mesos lists one agent.

import { suggest } from '../../base/text/suggestion.ts'
import { isAwaitingReregistration } from '../../clients/mesos/agents.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { agentIdScript } from '../dcos/agent-id.ts'
import { suggestUnitRestart } from '../dcos/units.ts'
import { fetchAgents, getAgentName } from '../discovery/mesos-leader.ts'
import { runAsRootOnNode } from '../discovery/node.ts'
import { describeAgentAbsence, resetAgentUnreachableTimer } from './agent-absence.ts'
import type { GateCheck } from './checker.ts'

/** Passes once the agent is registered again and has kept its id; a drained one stays drained. */
export const agentRegisteredCheck: GateCheck<'agent-registered'> = async ({ node, id }, ctx) => {
  const wanted = 'active in Mesos with its old id'
  const { agents } = await fetchAgents(ctx)
  const match = agents.find(agent => getAgentName(ctx, agent) === node)
  if (!match || match.standing === 'not active') {
    return {
      well: false,
      saw: `${node} is ${match ? 'registered but not active' : 'not registered'} (${describeAgentAbsence(ctx, node)})`,
      wanted,
      remedy: suggestUnitRestart(node, 'agent'),
    }
  }
  resetAgentUnreachableTimer(ctx, node)
  // Mesos doesn't say whether a drained agent is running. The node's own checks cover that.
  if (match.id === id) return { well: true, saw: `${match.standing}, ${id}`, wanted }
  return {
    well: false,
    saw: `${node} is ${match.standing}, but with the new id ${match.id}: its tasks are lost`,
    wanted,
    remedy: suggest`to accept that:  ${gateOverrideCommandTemplate}`,
  }
}

/** Passes once Mesos lists a reinstalled agent by the id on its disk, and by no other. */
export const reinstalledAgentJoinedCheck: GateCheck<'agent-joined'> = async ({ node }, ctx) => {
  const wanted = 'registered with the id on its disk'
  const id = (
    await runAsRootOnNode(ctx, node, agentIdScript, { purpose: "reading the agent's id", timeoutMs: 15_000 })
  ).trim()
  const listed = (await fetchAgents(ctx)).agents.filter(agent => getAgentName(ctx, agent) === node)
  const standing = listed.find(agent => agent.id === id)?.standing ?? 'not registered'
  if (standing === 'not registered' || standing === 'not active')
    return { well: false, saw: `${node} is ${standing}`, wanted, remedy: suggest`find the cause:  dcosctl status` }
  const old = listed.find(agent => agent.id !== id)
  if (!old) return { well: true, saw: `${standing}, ${id}`, wanted }
  const remedy = 'wait: Mesos gives up on it within ten minutes'
  return { well: false, saw: `${node} is back, but Mesos still waits for its old id ${old.id}`, wanted, remedy }
}

/**
 * Passes once Mesos no longer waits for the agent to register again. If it is marked gone before that, no framework
 * learns that its tasks have ended, so none replaces them (MESOS-9739).
 */
export const agentNotAwaitingReregistrationCheck: GateCheck<'agent-not-awaited'> = async ({ id }, ctx) => {
  const wanted = 'unreachable, ten minutes after the change of leader'
  const { agents } = await fetchAgents(ctx)
  return agents.some(agent => agent.id === id && isAwaitingReregistration(agent))
    ? { well: false, saw: 'the new leader still waits for it', wanted }
    : { well: true, saw: 'it does not', wanted }
}
