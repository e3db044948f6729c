// Marks an agent gone in Mesos, unless it has come back.

import { OperationError } from '../../base/errors.ts'
import { isAwaitingReregistration } from '../../clients/mesos/agents.ts'
import { markMesosAgentGone } from '../../clients/mesos/operator-call.ts'
import { fetchRegistry } from '../../clients/mesos/registry.ts'
import type { ActionHandler } from '../../cluster/context/cluster-context.ts'
import { assessWhetherLostAgentCanReturn } from '../../cluster/discovery/lost-agent.ts'
import { fetchAgents, getMesosLeaderClient } from '../../cluster/discovery/mesos-leader.ts'

export const markAgentGoneHandler: ActionHandler<'mark-agent-gone'> = {
  async probe({ id, host }, ctx) {
    return (await assessWhetherLostAgentCanReturn(ctx, id, host)).kind === 'marked-gone' ? 'in-place' : 'absent'
  },

  async perform({ id, host, mayReturn }, ctx) {
    const returnVerdict = await assessWhetherLostAgentCanReturn(ctx, id, host)
    if (returnVerdict.kind === 'alive' || (returnVerdict.kind === 'unclear' && !mayReturn))
      throw new OperationError(`${id} was not marked gone: ${returnVerdict.why}`)
    if (returnVerdict.kind === 'unknown-to-mesos') return `Mesos no longer knows ${id}`
    const { agents } = await fetchAgents(ctx)
    if (agents.some(agent => agent.id === id && isAwaitingReregistration(agent)))
      throw new OperationError(
        `${id} was not marked gone: Mesos has a new leader that still waits for it, so nobody would replace its tasks`,
      )
    const mesos = await getMesosLeaderClient(ctx)
    await markMesosAgentGone(mesos, id)
    const { gone } = await fetchRegistry(mesos)
    if (gone.some(agent => agent.id === id)) return `${id} is marked gone`
    throw new OperationError(`Mesos accepted the request, but has not marked ${id} gone`)
  },
}
