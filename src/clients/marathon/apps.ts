// Reads, creates, changes and removes a single app or pod in Marathon.

import { z } from 'zod'
import { refusal } from '../http/refusal.ts'
import { readJson, type Service, UnexpectedAnswer } from '../http/service.ts'
import { beginDeployment } from './begin-deployment.ts'
import { asMarathonShows } from './definition.ts'
import { type Definition, definition } from './groups.ts'
import { deployments } from './marathon.ts'
import type { Kind } from './rules/interpret.ts'
import type { MarathonSettings } from './rules/settings.ts'

const folder: { readonly [K in Kind]: string } = { app: '/v2/apps', pod: '/v2/pods' }

const pathOf = (kind: Kind, id: string): string => `${folder[kind]}${encodeURI(id)}`

const oneApp = z.object({ app: definition })

/** Returns the definition of an app or pod, or undefined if it does not exist. @throws UnexpectedAnswer */
export async function currentDefinition(marathon: Service, kind: Kind, id: string): Promise<Definition | undefined> {
  const path = pathOf(kind, id)
  const answer = await marathon.ask({ path })
  if (answer.status === 404) return undefined
  return kind === 'app' ? readJson(marathon, path, answer, oneApp).app : readJson(marathon, path, answer, definition)
}

/**
 * Creates or replaces it, and returns the id of the deployment. Without `partialUpdate=false`
 * Marathon keeps fields that the definition leaves out (mesosphere/marathon AppsResource.replace,
 * since 1.5).
 * @throws UnexpectedAnswer with Marathon's reason, e.g. the deployment that holds the lock
 */
export function putDefinition(
  marathon: Service,
  kind: Kind,
  wanted: Definition,
  current: Definition | undefined,
  settings: MarathonSettings,
): Promise<string> {
  const path = pathOf(kind, wanted.id)
  if (kind === 'pod') return beginDeployment(marathon, current ? 'PUT' : 'POST', current ? path : folder.pod, wanted)
  if (wanted.executorResources) {
    // `partialUpdate=false` drops them. A partial update that names every field does the same, and keeps them.
    const whole = { ...emptied, ...asMarathonShows(kind, wanted, settings) }
    if (!current) return beginDeployment(marathon, 'POST', folder.app, whole)
    if (Object.keys(asMarathonShows(kind, current, settings)).every(name => name in whole))
      return beginDeployment(marathon, 'PUT', path, whole)
  }
  return beginDeployment(marathon, 'PUT', `${path}?partialUpdate=false`, wanted)
}

/** Empty values for the fields that a partial update can clear. */
const emptied = {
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
 * Changes the number of instances, and returns the deployment id. `executorResources` and `resourceLimits` are sent
 * too, because Marathon would drop them otherwise (AppConversion.scala).
 * @throws UnexpectedAnswer like `putDefinition`
 */
export const setInstances = (
  marathon: Service,
  { id, executorResources, resourceLimits }: Definition,
  instances: number,
): Promise<string> =>
  beginDeployment(marathon, 'PUT', pathOf('app', id), { instances, executorResources, resourceLimits })

/** Switches an app to a stored version, and returns the deployment id. @throws UnexpectedAnswer like `putDefinition` */
export const setVersion = (marathon: Service, id: string, version: string): Promise<string> =>
  beginDeployment(marathon, 'PUT', pathOf('app', id), { version })

/** Returns a stored version of an app. Marathon keeps the last 50 (`--zk_max_versions`). @throws UnexpectedAnswer */
export async function definitionAt(marathon: Service, id: string, version: string): Promise<Definition> {
  const path = `${pathOf('app', id)}/versions/${encodeURIComponent(version)}`
  return readJson(marathon, path, await marathon.ask({ path }), definition)
}

const appWithTasks = z.object({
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

/** Returns an app's running tasks, or an empty list if the app does not exist. @throws UnexpectedAnswer */
export async function runningTasks(marathon: Service, id: string): Promise<readonly RunningTask[]> {
  const path = pathOf('app', id)
  const answer = await marathon.ask({ path })
  if (answer.status === 404) return []
  const { tasks } = readJson(marathon, path, answer, appWithTasks).app
  return tasks
    .filter(({ state }) => state === 'TASK_RUNNING')
    .map(({ host, slaveId, ports }) => ({ host, ports, agent: slaveId ?? '' }))
}

/**
 * Deletes an app or pod. Without `force=false`, Marathon would cancel the deployments that lock the app
 * (AppsResource.delete).
 * @throws UnexpectedAnswer like `putDefinition`
 */
export const removeDefinition = (marathon: Service, kind: Kind, id: string): Promise<string> =>
  beginDeployment(marathon, 'DELETE', `${pathOf(kind, id)}?force=false`)

/**
 * Cancels a deployment by starting a new one back to the previous state (mesosphere/marathon
 * DeploymentsResource.cancel).
 * @throws UnexpectedAnswer
 */
export async function rollBackDeployment(marathon: Service, id: string): Promise<void> {
  await beginDeployment(marathon, 'DELETE', `/v2/deployments/${encodeURIComponent(id)}`).catch(error => {
    if (!(error instanceof UnexpectedAnswer && error.status === 404)) throw error
  })
}

/** Cancels a deployment without rolling anything back. @throws UnexpectedAnswer */
export async function stopDeployment(marathon: Service, id: string): Promise<void> {
  const path = `/v2/deployments/${encodeURIComponent(id)}?force=true`
  const answer = await marathon.ask({ method: 'DELETE', path })
  if (answer.status !== 202 && answer.status !== 404) throw refusal(marathon, path, answer)
}

/** Returns the ids of the active deployments that change this app or pod. */
export async function deploymentsOf(marathon: Service, kind: Kind, id: string): Promise<readonly string[]> {
  const underWay = await deployments(marathon)
  const isAffected = ({ affectedApps, affectedPods }: (typeof underWay)[number]) =>
    (kind === 'app' ? affectedApps : affectedPods).includes(id)
  return underWay.filter(isAffected).map(deployment => deployment.id)
}
