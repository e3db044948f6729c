// Calls of Mesos' operator API that change something.
import { type HttpService, UnexpectedResponseError } from '../http/service.ts'

const path = '/api/v1'

/**
 * Sends a call to Mesos' operator API.
 * @param wanted the expected status: 200, or 202 for changes to an agent's resources
 * @throws UnexpectedResponseError with Mesos' message
 */
export async function callOperatorApi(master: HttpService, call: object, wanted: 200 | 202): Promise<void> {
  const { status, body: answer } = await master.request({ method: 'POST', path, body: JSON.stringify(call) })
  if (status === wanted) return
  const words = JSON.stringify(answer.toString('utf8').trim().slice(0, 200))
  throw new UnexpectedResponseError(master, path, status, `${status} ${words}`)
}
