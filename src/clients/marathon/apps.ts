// Reads, creates, changes and removes a single app or pod in Marathon.

import { z } from 'zod'
import { isObject } from '../../base/same-json.ts'
import { rejectedRequestError } from '../http/refusal.ts'
import { fetchServiceJson, type HttpService, parseJsonResponse, UnexpectedResponseError } from '../http/service.ts'
import { beginDeployment } from './begin-deployment.ts'
import { normalizeDefinition, toSubmittableDefinition } from './definition.ts'
import { type AppDefinition, appDefinitionSchema } from './groups.ts'
import { fetchDeployments } from './marathon.ts'
import type { MarathonSettings } from './rules/settings.ts'
import type { AppOrPodKind } from './rules/validate-and-normalize.ts'

const folder: { readonly [K in AppOrPodKind]: string } = { app: '/v2/apps', pod: '/v2/pods' }

const pathOf = (kind: AppOrPodKind, appOrPodId: string): string => `${folder[kind]}${encodeURI(appOrPodId)}`

const appResponseSchema = z.object({ app: appDefinitionSchema })

/** Returns the definition of an app or pod, or undefined if it does not exist. @throws UnexpectedResponseError */
export async function fetchCurrentDefinition(
  marathonClient: HttpService,
  appOrPodKind: AppOrPodKind,
  appOrPodId: string,
): Promise<AppDefinition | undefined> {
  const requestPath = pathOf(appOrPodKind, appOrPodId)
  const response = await marathonClient.request({ path: requestPath })
  if (response.status === 404) return undefined
  return appOrPodKind === 'app'
    ? parseJsonResponse(marathonClient, requestPath, response, appResponseSchema).app
    : parseJsonResponse(marathonClient, requestPath, response, appDefinitionSchema)
}

/**
 * Creates or replaces an app or pod, and returns the id of the deployment. Without `partialUpdate=false` Marathon keeps
 * fields that the definition leaves out (mesosphere/marathon AppsResource.replace, since 1.5).
 * @throws UnexpectedResponseError with Marathon's reason, e.g. the deployment that holds the lock
 */
export function createOrReplaceAppOrPod(
  marathon: HttpService,
  kind: AppOrPodKind,
  wantedApp: AppDefinition,
  liveApp: AppDefinition | undefined,
  marathonSettings: MarathonSettings,
): Promise<string> {
  const path = pathOf(kind, wantedApp.id)
  if (kind === 'pod') return beginDeployment(marathon, liveApp ? 'PUT' : 'POST', liveApp ? path : folder.pod, wantedApp)
  if (wantedApp.executorResources) {
    // `partialUpdate=false` drops `executorResources`. A partial update that names every field also replaces the app,
    // and keeps them.
    const allFieldsDefinition = { ...emptyFields, ...normalizeDefinition(kind, wantedApp, marathonSettings) }
    if (!liveApp) return beginDeployment(marathon, 'POST', folder.app, allFieldsDefinition)
    if (Object.keys(normalizeDefinition(kind, liveApp, marathonSettings)).every(name => name in allFieldsDefinition))
      return beginDeployment(marathon, 'PUT', path, allFieldsDefinition)
  }
  return beginDeployment(marathon, 'PUT', `${path}?partialUpdate=false`, wantedApp)
}

/** Empty values for the fields that a partial update can clear. */
const emptyFields = {
  args: [],
  constraints: [],
  dependencies: [],
  fetch: [],
  healthChecks: [],
  readinessChecks: [],
  env: {},
  secrets: {},
}

/**
 * Changes the number of instances, and returns the deployment id.
 * @param force ends the deployments that lock the app, without rolling them back
 * @throws UnexpectedResponseError like `createOrReplaceAppOrPod`
 */
export function setInstanceCount(
  marathon: HttpService,
  kind: AppOrPodKind,
  live: AppDefinition,
  instances: number,
  { force = false }: { readonly force?: boolean } = {},
): Promise<string> {
  const path = `${pathOf(kind, live.id)}${force ? '?force=true' : ''}`
  if (kind === 'pod') {
    const scaling = { ...(isObject(live.scaling) ? live.scaling : { kind: 'fixed' }), instances }
    return beginDeployment(marathon, 'PUT', path, { ...toSubmittableDefinition(live), scaling })
  }
  // Marathon would drop these two fields unless they are sent (AppConversion.scala).
  const { executorResources, resourceLimits } = live
  return beginDeployment(marathon, 'PUT', path, { instances, executorResources, resourceLimits })
}

/** Switches an app to a stored version, and returns the deployment id. @throws UnexpectedResponseError like `createOrReplaceAppOrPod` */
export const switchAppToStoredVersion = (marathon: HttpService, appId: string, appVersion: string): Promise<string> =>
  beginDeployment(marathon, 'PUT', pathOf('app', appId), { version: appVersion })

/** Returns a stored version of an app or pod. Marathon keeps the last 50 (`--zk_max_versions`). @throws UnexpectedResponseError */
export async function fetchDefinitionAtVersion(
  marathon: HttpService,
  appId: string,
  appVersionTimestamp: string,
  kind: AppOrPodKind = 'app',
): Promise<AppDefinition> {
  const requestPath = `${pathOf(kind, appId)}${kind === 'app' ? '/' : '::'}versions/${encodeURIComponent(appVersionTimestamp)}`
  return parseJsonResponse(marathon, requestPath, await marathon.request({ path: requestPath }), appDefinitionSchema)
}

const versionsSchema = z.array(z.string())

/** Returns the versions that Marathon has stored of an app or pod. @throws UnexpectedResponseError */
export async function fetchStoredVersions(
  marathon: HttpService,
  kind: AppOrPodKind,
  id: string,
): Promise<readonly string[]> {
  if (kind === 'pod') return fetchServiceJson(marathon, `${pathOf(kind, id)}::versions`, versionsSchema)
  const schema = z.object({ versions: versionsSchema })
  return (await fetchServiceJson(marathon, `${pathOf(kind, id)}/versions`, schema)).versions
}

const appWithTasksSchema = z.object({
  app: z.object({
    tasks: z
      .array(
        z.object({
          host: z.string(),
          slaveId: z.string().nullish(),
          state: z.string().default('TASK_RUNNING'),
          ports: z.array(z.int()).default([]),
        }),
      )
      .default([]),
  }),
})

interface RunningTask {
  /** The host name that the agent reports. */
  readonly host: string
  readonly agent: string
  readonly ports: readonly number[]
}

/** Returns an app's running tasks, or an empty list if the app does not exist. @throws UnexpectedResponseError */
export async function fetchRunningTasks(marathonClient: HttpService, appId: string): Promise<readonly RunningTask[]> {
  const requestPath = pathOf('app', appId)
  const response = await marathonClient.request({ path: requestPath })
  if (response.status === 404) return []
  const { tasks } = parseJsonResponse(marathonClient, requestPath, response, appWithTasksSchema).app
  return tasks
    .filter(({ state }) => state === 'TASK_RUNNING')
    .map(({ host, slaveId, ports }) => ({ host, ports, agent: slaveId ?? '' }))
}

/**
 * Deletes an app or pod. Without `force=false`, Marathon would cancel the deployments that lock the app
 * (AppsResource.delete).
 * @throws UnexpectedResponseError like `createOrReplaceAppOrPod`
 */
export const deleteAppOrPod = (marathonClient: HttpService, kind: AppOrPodKind, appOrPodId: string): Promise<string> =>
  beginDeployment(marathonClient, 'DELETE', `${pathOf(kind, appOrPodId)}?force=false`)

/**
 * Cancels a deployment by starting a new one back to the previous state (mesosphere/marathon
 * DeploymentsResource.cancel).
 * @throws UnexpectedResponseError
 */
export async function rollBackDeployment(marathon: HttpService, deploymentId: string): Promise<void> {
  await beginDeployment(marathon, 'DELETE', `/v2/deployments/${encodeURIComponent(deploymentId)}`).catch(error => {
    if (!(error instanceof UnexpectedResponseError && error.status === 404)) throw error
  })
}

/** Cancels a deployment without rolling anything back. @throws UnexpectedResponseError */
export async function cancelDeploymentWithoutRollback(marathon: HttpService, deploymentId: string): Promise<void> {
  const requestPath = `/v2/deployments/${encodeURIComponent(deploymentId)}?force=true`
  const response = await marathon.request({ method: 'DELETE', path: requestPath })
  if (response.status !== 202 && response.status !== 404) throw rejectedRequestError(marathon, requestPath, response)
}

/** Returns the ids of the active deployments that change this app or pod. */
export async function findDeploymentsAffecting(
  marathonClient: HttpService,
  appOrPodKind: AppOrPodKind,
  appOrPodId: string,
): Promise<readonly string[]> {
  const activeDeployments = await fetchDeployments(marathonClient)
  const affectsApp = ({ affectedApps, affectedPods }: (typeof activeDeployments)[number]) =>
    (appOrPodKind === 'app' ? affectedApps : affectedPods).includes(appOrPodId)
  return activeDeployments.filter(affectsApp).map(deployment => deployment.id)
}
