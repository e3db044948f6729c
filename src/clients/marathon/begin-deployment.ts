// Sends a change to Marathon.
import { z } from 'zod'
import { Failed } from '../../base/errors.ts'
import { refusal } from '../http/refusal.ts'
import { readJson, type Service } from '../http/service.ts'

/** Marathon refuses every change while `--max_running_deployments` (usually 100) are running. */
export class TooManyDeployments extends Failed {
  override readonly name = 'TooManyDeployments'
}

const result = z.object({ deploymentId: z.string() })

/**
 * Sends a change and returns the deployment id.
 * @throws TooManyDeployments, or UnexpectedAnswer with Marathon's reason
 */
export async function beginDeployment(
  marathon: Service,
  method: 'POST' | 'PUT' | 'DELETE',
  path: string,
  body?: object,
): Promise<string> {
  const answer = await marathon.ask({ path, method, ...(body && { body: JSON.stringify(body) }) })
  if (answer.status === 403 && answer.body.includes('of running deployments'))
    throw new TooManyDeployments('Marathon runs as many deployments as it allows')
  if (answer.status < 200 || answer.status > 202) throw refusal(marathon, path, answer)
  // Marathon returns the deployment id only in a header for pods and new apps.
  const named = answer.headers['marathon-deployment-id'] ?? answer.headers['x-marathon-deployment-id']
  return named ?? readJson(marathon, path, { ...answer, status: 200 }, result).deploymentId
}
