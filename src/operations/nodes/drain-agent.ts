// Handlers that drain, deactivate and activate an agent. Mesos remembers the request, so repeating it is safe.

import { OperationError } from '../../base/errors.ts'
import type { HttpService } from '../../clients/http/service.ts'
import { deactivateMesosAgent, drainMesosAgent, reactivateMesosAgent } from '../../clients/mesos/drain.ts'
import { fetchRegistry } from '../../clients/mesos/registry.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { fetchAgentStatus } from '../../cluster/discovery/mesos/mesos-leader.ts'
import type { EngineActionHandler, StepResult } from '../../engine/ports.ts'
import { agentReopenedOutcome } from '../../plan/actions/node.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { AgentStatus } from '../../plan/facts/agent-status.ts'

type Change = ActionOf<'drain-agent' | 'deactivate-agent' | 'activate-agent'>

export const drainAgentHandler = createStateChangeHandler<ActionOf<'drain-agent'>>(
  (mesosClient, { id, grace }) => drainMesosAgent(mesosClient, id, grace),
  agentStatus => agentStatus === 'draining' || agentStatus === 'drained',
)

export const deactivateAgentHandler = createStateChangeHandler(
  (mesosClient, { id }) => deactivateMesosAgent(mesosClient, id),
  agentStatus => agentStatus !== 'active' && agentStatus !== 'not active',
)

export const activateAgentHandler = createStateChangeHandler(
  (mesosClient, { id }) => reactivateMesosAgent(mesosClient, id),
  agentStatus => agentStatus === 'active' || agentStatus === 'not active',
)

/** Ends the block in which instances are moved. A drain can't be taken back. */
export const reopenAgentHandler: EngineActionHandler<ActionOf<'reopen-agent'>, ClusterContext, StepResult> = {
  probe: async ({ node }, _ctx, step) =>
    step.finished().some(action => action.type === 'drain-agent' && 'node' in action && action.node === node)
      ? 'in-place'
      : 'absent',

  async perform({ node, id }, ctx, step) {
    const { agentStatus = 'not registered' } = await fetchAgentStatus(ctx, { node, id })
    const evidence =
      agentStatus === 'deactivated'
        ? await activateAgentHandler.perform({ type: 'activate-agent', node, id }, ctx, step)
        : `${node} is ${agentStatus}`
    return { evidence, outcome: agentReopenedOutcome }
  },
}

async function fetchStatus(ctx: ClusterContext, action: Change): ReturnType<typeof fetchAgentStatus> {
  const found = await fetchAgentStatus(ctx, action)
  if (found.agentStatus !== undefined || !('keepsVolumes' in action)) return found
  const lost = (await fetchRegistry(found.mesos)).unreachable.find(({ id }) => id === action.id)
  return { ...found, agentStatus: lost && (lost.deactivated ? 'deactivated' : 'not active') }
}

function createStateChangeHandler<A extends Change>(
  sendChangeRequest: (mesosClient: HttpService, action: A) => Promise<void>,
  isWantedStatus: (agentStatus: AgentStatus) => boolean,
): EngineActionHandler<A, ClusterContext> {
  return {
    async probe(action, ctx) {
      const { node, id } = action
      const { agentStatus } = await fetchStatus(ctx, action)
      if (agentStatus === undefined) return { unclear: `${node} is not registered with Mesos (${id})` }
      return isWantedStatus(agentStatus) ? 'in-place' : 'absent'
    },

    async perform(action, ctx) {
      const { mesos, id } = await fetchStatus(ctx, action)
      await sendChangeRequest(mesos, { ...action, id })
      const { agentStatus: newStatus } = await fetchStatus(ctx, action)
      if (newStatus !== undefined && isWantedStatus(newStatus)) return `${action.node} is ${newStatus}`
      throw new OperationError(`Mesos accepted the request, but ${action.node} is ${newStatus ?? 'not registered'}`)
    },
  }
}
