// Handlers that drain, deactivate and activate an agent. Mesos remembers the request, so repeating it is safe.

import { Failed } from '../../base/errors.ts'
import type { Service } from '../../clients/http/service.ts'
import { registeredAgents } from '../../clients/mesos/agents.ts'
import { deactivate, drain, reactivate } from '../../clients/mesos/drain.ts'
import type { World } from '../../cluster/context/world.ts'
import { leadingMesos } from '../../cluster/discovery/mesos-leader.ts'
import type { Performer } from '../../engine/ports.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { AgentStanding } from '../../plan/facts/agent-standing.ts'

type Change = ActionOf<'drain-agent' | 'deactivate-agent' | 'activate-agent'>

export const drainAgent = changing<ActionOf<'drain-agent'>>(
  (mesos, { id, grace }) => drain(mesos, id, grace),
  standing => standing === 'draining' || standing === 'drained',
)

export const deactivateAgent = changing(
  (mesos, { id }) => deactivate(mesos, id),
  standing => standing !== 'active' && standing !== 'not active',
)

export const activateAgent = changing(
  (mesos, { id }) => reactivate(mesos, id),
  standing => standing === 'active' || standing === 'not active',
)

function changing<A extends Change>(
  call: (mesos: Service, action: A) => Promise<void>,
  isDone: (standing: AgentStanding) => boolean,
): Performer<A, World> {
  return {
    async look({ node, id }, world) {
      const standing = await standingOf(await leadingMesos(world), id)
      if (standing === undefined) return { unclear: `${node} is not registered with Mesos (${id})` }
      return isDone(standing) ? 'in-place' : 'absent'
    },

    async perform(action, world) {
      const mesos = await leadingMesos(world)
      await call(mesos, action)
      const standing = await standingOf(mesos, action.id)
      if (standing !== undefined && isDone(standing)) return `${action.node} is ${standing}`
      throw new Failed(`Mesos accepted the request, but ${action.node} is ${standing ?? 'not registered'}`)
    },
  }
}

/** Returns the agent's state, or undefined if Mesos doesn't list it. */
const standingOf = async (mesos: Service, agent: string): Promise<AgentStanding | undefined> =>
  (await registeredAgents(mesos)).find(({ id }) => id === agent)?.standing
