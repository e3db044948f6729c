// Asks Marathon where and why the tasks of unhealthy apps failed last.
import type { HttpService } from '../http/service.ts'
import { fetchApps } from './app-health.ts'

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
  const apps = await fetchApps(marathonClient)
  return apps.flatMap(({ id, instances, tasksRunning, tasksUnhealthy, lastTaskFailure: failure }) =>
    failure && (tasksRunning < instances || tasksUnhealthy > 0)
      ? [
          {
            appId: id,
            agentId: failure.slaveId ?? undefined,
            host: failure.host,
            time: failure.timestamp,
            message: failure.message,
          },
        ]
      : [],
  )
}
