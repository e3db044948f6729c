// Asks Marathon how many instances of each app and pod it wants, and how many of them are healthy.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'
import { type AppChecks, readAppChecks } from './app-checks.ts'
import { fetchPodStatuses } from './pods.ts'

const appSchema = z.looseObject({
  id: z.string(),
  instances: z.number(),
  tasksRunning: z.number().default(0),
  tasksHealthy: z.number().default(0),
  tasksUnhealthy: z.number().default(0),
  healthChecks: z.array(z.unknown()).default([]),
  labels: z.record(z.string(), z.string()).default({}),
  versionInfo: z.object({ lastConfigChangeAt: z.string().optional() }).optional(),
  lastTaskFailure: z
    .object({
      taskId: z.string().default(''),
      state: z.string().default(''),
      /** Null in Marathon 1.5 to 1.8 if it is not known (mesosphere/marathon api/v2/json/Formats.scala). */
      slaveId: z.string().nullish(),
      host: z.string().default(''),
      timestamp: z.string().default(''),
      message: z.string().default(''),
    })
    .optional(),
})
type App = z.output<typeof appSchema>

export interface AppHealth {
  readonly id: string
  readonly instances: number
  readonly healthy: number
  readonly definition: object
  readonly checks: AppChecks
  /** A pod has none. */
  readonly app?: App
}

/** @throws UnexpectedResponseError */
export async function fetchApps(marathon: HttpService): Promise<readonly App[]> {
  const path = '/v2/apps?embed=apps.counts&embed=apps.lastTaskFailure'
  return (await fetchLargeServiceJson(marathon, path, z.object({ apps: z.array(appSchema) }))).apps
}

/** Until its health check has a result, a task is neither healthy nor unhealthy (mesosphere/marathon TaskCounts). */
export async function fetchAppHealth(marathon: HttpService): Promise<readonly AppHealth[]> {
  const [apps, pods] = await Promise.all([fetchApps(marathon), fetchPodStatuses(marathon)])
  return [
    ...apps.map(app => ({
      id: app.id,
      instances: app.instances,
      healthy: app.healthChecks.length > 0 ? app.tasksHealthy : app.tasksRunning - app.tasksUnhealthy,
      definition: app,
      checks: readAppChecks(app),
      app,
    })),
    ...pods.map(({ id, desiredCount, runningCount, unhealthy, definition }) => ({
      id,
      instances: desiredCount,
      healthy: runningCount - unhealthy,
      definition,
      checks: readAppChecks(definition),
    })),
  ]
}
