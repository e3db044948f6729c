// Marks an agent gone for good. If it comes back, Mesos kills its tasks.
import type { Service } from '../http/service.ts'
import { operatorCall } from './operator-call.ts'

/** The first Mesos version that supports this call (apache/mesos docs/operator-http-api.md, MARK_AGENT_GONE). */
export const marksGoneSince = '1.5'

/** @throws UnexpectedAnswer */
export const markGone = (master: Service, id: string): Promise<void> =>
  operatorCall(master, { type: 'MARK_AGENT_GONE', mark_agent_gone: { agent_id: { value: id } } }, 200)
