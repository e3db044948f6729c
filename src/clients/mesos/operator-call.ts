// Calls of Mesos' operator API that change something.
import { type Service, UnexpectedAnswer } from '../http/service.ts'

const path = '/api/v1'

/**
 * Sends a call to Mesos' operator API.
 * @param wanted the expected status: 200, or 202 for changes to an agent's resources
 * @throws UnexpectedAnswer with Mesos' message
 */
export async function operatorCall(master: Service, call: object, wanted: 200 | 202): Promise<void> {
  const { status, body: said } = await master.ask({ method: 'POST', path, body: JSON.stringify(call) })
  if (status === wanted) return
  const words = JSON.stringify(said.toString('utf8').trim().slice(0, 200))
  throw new UnexpectedAnswer(master, path, status, `${status} ${words}`)
}
