// Checks that an agent is registered again and has kept its id; a drained one stays drained.

import { overrideThisGate } from '../../plan/override.ts'
import { restartOn } from '../dcos/units.ts'
import { nameOfAgent, readAgents } from '../discovery/mesos-leader.ts'
import { clearAbsence, sayUnavailable } from './agent-absence.ts'
import type { Ask } from './checker.ts'

export const agentRegistered: Ask<'agent-registered'> = async ({ node, id }, world) => {
  const wanted = 'active in Mesos with its old id'
  const { agents } = await readAgents(world)
  const found = agents.find(agent => nameOfAgent(world, agent) === node)
  if (!found || found.standing === 'not active') {
    return {
      well: false,
      saw: `${node} is ${found ? 'registered but not active' : 'not registered'} (${sayUnavailable(world, node)})`,
      wanted,
      remedy: restartOn(node, 'agent'),
    }
  }
  clearAbsence(world, node)
  // Mesos doesn't say whether a drained agent is running. The node's own checks cover that.
  if (found.id === id) return { well: true, saw: `${found.standing}, ${id}`, wanted }
  return {
    well: false,
    saw: `${node} is ${found.standing}, but with the new id ${found.id}: its tasks are lost`,
    wanted,
    remedy: `to accept that:  ${overrideThisGate}`,
  }
}
