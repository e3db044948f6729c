// Drains, deactivates and reactivates agents (since Mesos 1.9). Source: apache/mesos
// include/mesos/v1/master/master.proto; the responses are recorded in test/fixtures/mesos/recorded/drain.
import type { Service } from '../http/service.ts'
import { operatorCall } from './operator-call.ts'

/** The first Mesos version that supports these calls. */
export const drainsSince = '1.9'

const agent = (id: string) => ({ agent_id: { value: id } })

/**
 * Kills all tasks on the agent, which can't be cancelled. `grace` is in seconds; null gives each task its own grace
 * period.
 * @throws UnexpectedAnswer
 */
export const drain = (master: Service, id: string, grace: number | null): Promise<void> =>
  operatorCall(
    master,
    {
      type: 'DRAIN_AGENT',
      // Use seconds: Mesos accepts nanoseconds here but treats them as 0 (seen on Mesos 1.12).
      drain_agent: { ...agent(id), ...(grace === null ? {} : { max_grace_period: { seconds: grace } }) },
    },
    200,
  )

/** Stops scheduling new tasks on the agent. Its current tasks keep running. @throws UnexpectedAnswer */
export const deactivate = (master: Service, id: string): Promise<void> =>
  operatorCall(master, { type: 'DEACTIVATE_AGENT', deactivate_agent: agent(id) }, 200)

/** Allows new tasks on the agent again. @throws UnexpectedAnswer, for example while the agent is draining */
export const reactivate = (master: Service, id: string): Promise<void> =>
  operatorCall(master, { type: 'REACTIVATE_AGENT', reactivate_agent: agent(id) }, 200)
