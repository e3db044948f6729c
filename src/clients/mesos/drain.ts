// Drains, deactivates and reactivates agents (since Mesos 1.9). Source: apache/mesos
// include/mesos/v1/master/master.proto; the responses are recorded in test/fixtures/mesos/recorded/drain.
import type { HttpService } from '../http/service.ts'
import { callOperatorApi } from './operator-call.ts'

/** The first Mesos version that supports these calls. */
export const minDrainMesosVersion = '1.9'

const agent = (agentId: string) => ({ agent_id: { value: agentId } })

/**
 * Kills all tasks on the agent, which can't be cancelled. `graceSeconds` is in seconds; null gives each task its own grace
 * period.
 * @throws UnexpectedResponseError
 */
export const drainMesosAgent = (master: HttpService, id: string, graceSeconds: number | null): Promise<void> =>
  callOperatorApi(
    master,
    {
      type: 'DRAIN_AGENT',
      // Use seconds: Mesos accepts nanoseconds here but treats them as 0 (seen on Mesos 1.12).
      drain_agent: { ...agent(id), ...(graceSeconds === null ? {} : { max_grace_period: { seconds: graceSeconds } }) },
    },
    200,
  )

/** Stops scheduling new tasks on the agent. Its current tasks keep running. @throws UnexpectedResponseError */
export const deactivateMesosAgent = (master: HttpService, agentId: string): Promise<void> =>
  callOperatorApi(master, { type: 'DEACTIVATE_AGENT', deactivate_agent: agent(agentId) }, 200)

/** Allows new tasks on the agent again. @throws UnexpectedResponseError, for example while the agent is draining */
export const reactivateMesosAgent = (master: HttpService, agentId: string): Promise<void> =>
  callOperatorApi(master, { type: 'REACTIVATE_AGENT', reactivate_agent: agent(agentId) }, 200)
