// Marks an agent gone for good. If it comes back, Mesos kills its tasks.
import type { HttpService } from '../http/service.ts'
import { callOperatorApi } from './operator-call.ts'

/** The first Mesos version that supports this call (apache/mesos docs/operator-http-api.md, MARK_AGENT_GONE). */
export const minMarkGoneMesosVersion = '1.5'

/**
 * Tells the leading master that the agent is gone for good.
 * @throws UnexpectedResponseError
 */
export const markMesosAgentGone = (master: HttpService, id: string): Promise<void> =>
  callOperatorApi(master, { type: 'MARK_AGENT_GONE', mark_agent_gone: { agent_id: { value: id } } }, 200)
