// Has Marathon end instances and start them again. Nothing here scales, wipes, or changes a definition.
import { type HttpService, UnexpectedResponseError } from '../http/service.ts'
import { parseMarathonTaskId } from './task-id.ts'

type Request = Parameters<HttpService['request']>[0]

/** Returns false if Marathon does not know what the path names. */
async function send(marathon: HttpService, request: Request): Promise<boolean> {
  const { status, body } = await marathon.request(request)
  if (status < 300 || status === 404) return status < 300
  const message = JSON.stringify(body.toString('utf8').trim().slice(0, 200))
  throw new UnexpectedResponseError(marathon, request.path, status, `${status} ${message}`)
}

/**
 * Kills them at once, without starting others first. `/v2/tasks/delete` silently passes over pods (mesosphere/marathon
 * TasksResource.killTasks).
 * @throws UnexpectedResponseError
 */
export async function killInstances(
  marathon: HttpService,
  { id, isPod }: { readonly id: string; readonly isPod: boolean },
  taskIds: readonly string[],
): Promise<void> {
  if (!isPod)
    return void (await send(marathon, {
      method: 'POST',
      path: '/v2/tasks/delete',
      body: JSON.stringify({ ids: taskIds }),
    }))
  for (const taskId of taskIds) {
    const instanceId = `${id.slice(1).replaceAll('/', '_')}.${parseMarathonTaskId(taskId)?.instanceId}`
    await send(marathon, { method: 'DELETE', path: encodeURI(`/v2/pods${id}::instances/${instanceId}`) })
  }
}

/**
 * Ends the back-off of earlier failures, which would delay a replacement by up to an hour. Returns false while no instance
 * waits in the queue (mesosphere/marathon QueueResource.resetDelay).
 */
export const resetLaunchDelay = (marathon: HttpService, id: string): Promise<boolean> =>
  send(marathon, { method: 'DELETE', path: encodeURI(`/v2/queue${id}/delay`) })
