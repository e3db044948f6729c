// Reads what only Marathon knows of each task: the results of its own health checks, and where the task listens.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const taskSchema = z.object({
  id: z.string(),
  /** The host name that the agent reports. */
  host: z.string().default(''),
  ports: z.array(z.int()).default([]),
  ipAddresses: z.array(z.object({ ipAddress: z.string() })).default([]),
  /** These three times are by the clock of Marathon's leader. */
  startedAt: z.string().nullish(),
  version: z.string().nullish(),
  healthCheckResults: z
    .array(z.object({ alive: z.boolean(), lastSuccess: z.string().nullish() }).nullable())
    .default([]),
})
export type AppTask = z.output<typeof taskSchema>

const appsSchema = z.object({ apps: z.array(z.object({ tasks: z.array(taskSchema).default([]) })) })

/** Returns the tasks of all apps by their ids. @throws UnexpectedResponseError */
export async function fetchAppTasks(marathon: HttpService): Promise<ReadonlyMap<string, AppTask>> {
  const { apps } = await fetchLargeServiceJson(marathon, '/v2/apps?embed=apps.tasks', appsSchema)
  return new Map(apps.flatMap(({ tasks }) => tasks).map(task => [task.id, task]))
}

/**
 * Counts the health checks that this very task has passed. Marathon keeps results by instance, so a replacement is
 * "alive" with those of the task before it, until the next check (mesosphere/marathon HealthCheckActor.scala).
 */
export function countPassedChecks({ startedAt, healthCheckResults }: AppTask): number {
  const startedMs = Date.parse(startedAt ?? '')
  return healthCheckResults.filter(result => result?.alive && Date.parse(result.lastSuccess ?? '') > startedMs).length
}
