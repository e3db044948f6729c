// Marks an agent gone in Mesos, unless it has come back.

import { OperationError } from '../../base/errors.ts'
import { isAwaitingReregistration } from '../../clients/mesos/agents.ts'
import { markMesosAgentGone } from '../../clients/mesos/operator-call.ts'
import { fetchRegistry } from '../../clients/mesos/registry.ts'
import type { ActionHandler } from '../../cluster/context/cluster-context.ts'
import { assessWhetherLostAgentCanReturn } from '../../cluster/discovery/mesos/lost-agent.ts'
import { fetchAgents, getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'

export const markAgentGoneHandler: ActionHandler<'mark-agent-gone'> = {
  async probe({ id, host }, ctx) {
    return (await assessWhetherLostAgentCanReturn(ctx, id, host)).kind === 'marked-gone' ? 'in-place' : 'absent'
  },

  async perform({ id, host, mayReturn: isReturnAccepted }, ctx) {
    const canReturnVerdict = await assessWhetherLostAgentCanReturn(ctx, id, host)
    if (canReturnVerdict.kind === 'alive' || (canReturnVerdict.kind === 'unclear' && !isReturnAccepted))
      throw new OperationError(`${id} was not marked gone: ${canReturnVerdict.why}`)
    if (canReturnVerdict.kind === 'unknown-to-mesos') return `Mesos no longer knows ${id}`
    const { agents } = await fetchAgents(ctx)
    if (agents.some(registeredAgent => registeredAgent.id === id && isAwaitingReregistration(registeredAgent)))
      throw new OperationError(
        `${id} was not marked gone: Mesos has a new leader that still waits for it, so nobody would replace its tasks`,
      )
    const mesosClient = await getMesosLeaderClient(ctx)
    await markMesosAgentGone(mesosClient, id)
    const { gone: goneAgents } = await fetchRegistry(mesosClient)
    if (goneAgents.some(candidate => candidate.id === id)) return `${id} is marked gone`
    throw new OperationError(`Mesos accepted the request, but has not marked ${id} gone`)
  },
}
