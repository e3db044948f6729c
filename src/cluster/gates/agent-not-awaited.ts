// Checks that Mesos no longer waits for an agent to register with a new leader.
import { isAwaitingReregistration } from '../../clients/mesos/agents.ts'
import { fetchAgents } from '../discovery/mesos-leader.ts'
import type { GateCheck } from './checker.ts'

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
