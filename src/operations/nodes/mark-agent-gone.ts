// Marks an agent gone in Mesos, unless it has come back.

import { Failed } from '../../base/errors.ts'
import { isAwaited } from '../../clients/mesos/agents.ts'
import { markGone } from '../../clients/mesos/mark-gone.ts'
import { registryOf } from '../../clients/mesos/registry.ts'
import type { Does } from '../../cluster/context/does.ts'
import { agentFate } from '../../cluster/discovery/agent-fate.ts'
import { leadingMesos, readAgents } from '../../cluster/discovery/mesos-leader.ts'

export const markAgentGone: Does<'mark-agent-gone'> = {
  async look({ id, host }, world) {
    return (await agentFate(world, id, host)).is === 'marked-gone' ? 'in-place' : 'absent'
  },

  async perform({ id, host, mayReturn }, world) {
    const fate = await agentFate(world, id, host)
    if (fate.is === 'alive' || (fate.is === 'unclear' && !mayReturn))
      throw new Failed(`${id} was not marked gone: ${fate.why}`)
    if (fate.is === 'unknown-to-mesos') return `Mesos no longer knows ${id}`
    const { agents } = await readAgents(world)
    if (agents.some(agent => agent.id === id && isAwaited(agent)))
      throw new Failed(
        `${id} was not marked gone: Mesos has a new leader that still waits for it, so nobody would replace its tasks`,
      )
    const mesos = await leadingMesos(world)
    await markGone(mesos, id)
    const { gone } = await registryOf(mesos)
    if (gone.some(agent => agent.id === id)) return `${id} is marked gone`
    throw new Failed(`Mesos accepted the request, but has not marked ${id} gone`)
  },
}
