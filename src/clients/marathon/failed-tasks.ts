// Asks Marathon where the tasks of unhealthy apps failed last.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const appSchema = z.object({
  instances: z.number(),
  tasksRunning: z.number().default(0),
  tasksUnhealthy: z.number().default(0),
  lastTaskFailure: z.object({ slaveId: z.string().optional() }).optional(),
})

/** Returns the Mesos ids of the agents on which unhealthy apps last had a task fail. @throws UnexpectedResponseError */
export async function findAgentsOfFailedTasks(marathon: HttpService): Promise<readonly string[]> {
  const path = '/v2/apps?embed=apps.counts&embed=apps.lastTaskFailure'
  const { apps } = await fetchLargeServiceJson(marathon, path, z.object({ apps: z.array(appSchema) }))
  return apps
    .filter(({ instances, tasksRunning, tasksUnhealthy }) => tasksRunning < instances || tasksUnhealthy > 0)
    .flatMap(({ lastTaskFailure }) => lastTaskFailure?.slaveId ?? [])
}
