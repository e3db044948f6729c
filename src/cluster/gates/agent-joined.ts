// Checks that Mesos lists a reinstalled agent by the id on its disk, and by no other.
import { agentIdScript } from '../dcos/agent-id.ts'
import { fetchAgents, getAgentName } from '../discovery/mesos-leader.ts'
import { runAsRootOnNode } from '../discovery/node.ts'
import type { GateCheck } from './checker.ts'

export const reinstalledAgentJoinedCheck: GateCheck<'agent-joined'> = async ({ node }, ctx) => {
  const wanted = 'registered with the id on its disk'
  const id = (
    await runAsRootOnNode(ctx, node, agentIdScript, { purpose: "reading the agent's id", timeoutMs: 15_000 })
  ).trim()
  const listed = (await fetchAgents(ctx)).agents.filter(agent => getAgentName(ctx, agent) === node)
  const standing = listed.find(agent => agent.id === id)?.standing ?? 'not registered'
  if (standing === 'not registered' || standing === 'not active')
    return { well: false, saw: `${node} is ${standing}`, wanted, remedy: 'find the cause:  dcosctl status' }
  const old = listed.find(agent => agent.id !== id)
  if (!old) return { well: true, saw: `${standing}, ${id}`, wanted }
  const remedy = 'wait: Mesos gives up on it within ten minutes'
  return { well: false, saw: `${node} is back, but Mesos still waits for its old id ${old.id}`, wanted, remedy }
}
