// Asks Marathon where and why the tasks of unhealthy apps failed last.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const appSchema = z.object({
  id: z.string(),
  instances: z.number(),
  tasksRunning: z.number().default(0),
  tasksUnhealthy: z.number().default(0),
  lastTaskFailure: z
    .object({
      slaveId: z.string().optional(),
      host: z.string().default(''),
      timestamp: z.string().default(''),
      message: z.string().default(''),
    })
    .optional(),
})

export interface TaskFailure {
  readonly appId: string
  readonly agentId: string | undefined
  readonly host: string
  /** In ISO 8601. Marathon keeps the last failure for as long as the app exists. */
  readonly time: string
  readonly message: string
}

/** @throws UnexpectedResponseError */
export async function fetchLastTaskFailures(marathonClient: HttpService): Promise<readonly TaskFailure[]> {
  const requestPath = '/v2/apps?embed=apps.counts&embed=apps.lastTaskFailure'
  const { apps } = await fetchLargeServiceJson(marathonClient, requestPath, z.object({ apps: z.array(appSchema) }))
  return apps.flatMap(({ id, instances, tasksRunning, tasksUnhealthy, lastTaskFailure: failure }) =>
    failure && (tasksRunning < instances || tasksUnhealthy > 0)
      ? [{ appId: id, agentId: failure.slaveId, host: failure.host, time: failure.timestamp, message: failure.message }]
      : [],
  )
}
