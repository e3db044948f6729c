// Sends a change to Marathon.
import { z } from 'zod'
import { OperationError } from '../../base/errors.ts'
import { rejectedRequestError } from '../http/refusal.ts'
import { type HttpService, parseJsonResponse } from '../http/service.ts'

/** Thrown when Marathon refuses a change because `--max_running_deployments` (usually 100) deployments are running. */
export class TooManyDeploymentsError extends OperationError {
  override readonly name = 'TooManyDeploymentsError'
}

const deploymentResultSchema = z.object({ deploymentId: z.string() })

/**
 * Sends a change and returns the deployment id.
 * @throws TooManyDeploymentsError, or UnexpectedResponseError with Marathon's reason
 */
export async function beginDeployment(
  marathon: HttpService,
  method: 'POST' | 'PUT' | 'DELETE',
  path: string,
  requestBody?: object,
): Promise<string> {
  const response = await marathon.request({ path, method, ...(requestBody && { body: JSON.stringify(requestBody) }) })
  if (response.status === 403 && response.body.includes('of running deployments'))
    throw new TooManyDeploymentsError('Marathon runs as many deployments as it allows')
  if (response.status < 200 || response.status > 202) throw rejectedRequestError(marathon, path, response)
  // Marathon returns the deployment id only in a header for pods and new apps.
  const named = response.headers['marathon-deployment-id'] ?? response.headers['x-marathon-deployment-id']
  return named ?? parseJsonResponse(marathon, path, { ...response, status: 200 }, deploymentResultSchema).deploymentId
}
