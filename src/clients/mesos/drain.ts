// Drains an agent, keeps new tasks away from it, and lets them start there again. Since Mesos 1.9.
// Source: apache/mesos include/mesos/v1/master/master.proto; the answers are recorded in test/fixtures/mesos/recorded/drain.
import type { Service } from '../http/service.ts'
import { operatorCall } from './operator-call.ts'

/** The first version that knows these calls. */
export const drainsSince = '1.9'

const agent = (id: string) => ({ agent_id: { value: id } })

/** Kills all its tasks, which can't be cancelled. `grace` in seconds; null: as long as each task wants. @throws UnexpectedAnswer */
export const drain = (master: Service, id: string, grace: number | null): Promise<void> =>
  operatorCall(
    master,
    {
      type: 'DRAIN_AGENT',
      // Nanoseconds are accepted here, and become 0 (seen on Mesos 1.12).
      drain_agent: { ...agent(id), ...(grace === null ? {} : { max_grace_period: { seconds: grace } }) },
    },
    200,
  )

/** Its tasks run on. @throws UnexpectedAnswer */
export const deactivate = (master: Service, id: string): Promise<void> =>
  operatorCall(master, { type: 'DEACTIVATE_AGENT', deactivate_agent: agent(id) }, 200)

/** @throws UnexpectedAnswer, also while the agent is draining */
export const reactivate = (master: Service, id: string): Promise<void> =>
  operatorCall(master, { type: 'REACTIVATE_AGENT', reactivate_agent: agent(id) }, 200)
