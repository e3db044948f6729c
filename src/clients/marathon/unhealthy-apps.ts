// Finds out whether apps and pods run as they should.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'
import { fetchPodStatuses } from './pods.ts'

const appSchema = z.object({
  id: z.string(),
  instances: z.number(),
  tasksStaged: z.number().default(0),
  tasksRunning: z.number().default(0),
  tasksHealthy: z.number().default(0),
  tasksUnhealthy: z.number().default(0),
  healthChecks: z.array(z.unknown()).default([]),
  deployments: z.array(z.unknown()).default([]),
})
const appsSchema = z.object({ apps: z.array(appSchema) })

/** Returns a phrase for each of the given apps and pods that is unhealthy. Empty if all are healthy. */
export async function describeUnhealthyApps(
  marathon: HttpService,
  idsToCheck: { readonly apps: readonly string[]; readonly pods: readonly string[] },
): Promise<readonly string[]> {
  const allApps = idsToCheck.apps.length === 0 ? [] : (await fetchLargeServiceJson(marathon, appsPath, appsSchema)).apps
  const podStatuses = idsToCheck.pods.length === 0 ? [] : await fetchPodStatuses(marathon)
  return [
    ...idsToCheck.apps.flatMap(appId => {
      const appStatus = allApps.find(liveApp => liveApp.id === appId)
      return appStatus ? describeAppProblems(appStatus) : [`${appId} is not there`]
    }),
    ...idsToCheck.pods.flatMap(podId => {
      const podStatus = podStatuses.find(livePod => livePod.id === podId)
      if (podStatus?.status === 'STABLE') return []
      return [`${podId} is ${podStatus?.status ?? 'not there'}`]
    }),
  ]
}

/** Describes how many instances are running, or returns undefined if the app or pod is not found. */
export async function describeDeploymentProgress(
  marathon: HttpService,
  appOrPodKind: 'app' | 'pod',
  appOrPodId: string,
): Promise<string | undefined> {
  if (appOrPodKind === 'pod') return (await fetchPodStatuses(marathon)).find(pod => pod.id === appOrPodId)?.status
  const liveApp = (await fetchLargeServiceJson(marathon, appsPath, appsSchema)).apps.find(app => app.id === appOrPodId)
  return liveApp && `${liveApp.tasksRunning} running, ${liveApp.tasksStaged} starting, ${liveApp.instances} wanted`
}

const appsPath = '/v2/apps?embed=apps.counts&embed=apps.deployments'

/**
 * Describes why an app is not healthy, or returns an empty list. A running task whose health is not known yet counts
 * neither as healthy nor as unhealthy.
 */
function describeAppProblems(appStatus: z.output<typeof appSchema>): readonly string[] {
  const { id, instances, tasksStaged, tasksRunning, tasksHealthy, tasksUnhealthy } = appStatus
  if (appStatus.deployments.length > 0) return [`${id} is being deployed`]
  if (tasksRunning !== instances || tasksStaged > 0) return [`${id} runs ${tasksRunning} of ${instances}`]
  if (appStatus.healthChecks.length === 0) return []
  if (tasksHealthy === instances && tasksUnhealthy === 0) return []
  return [`${id} has ${tasksHealthy} of ${instances} healthy`]
}
