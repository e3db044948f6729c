// Reads, creates, changes and removes a single app or pod in Marathon.
import { z } from 'zod'
import { refusal } from '../http/refusal.ts'
import { readJson, type Service, type ServiceAnswer } from '../http/service.ts'
import type { Kind } from './definition.ts'
import { type Definition, definition } from './groups.ts'
import { deployments } from './marathon.ts'

const folder: { readonly [K in Kind]: string } = { app: '/v2/apps', pod: '/v2/pods' }

const pathOf = (kind: Kind, id: string): string => `${folder[kind]}${encodeURI(id)}`

const oneApp = z.object({ app: definition })

/** Undefined if there is none. @throws UnexpectedAnswer */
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
export async function putDefinition(
  marathon: Service,
  kind: Kind,
  wanted: Definition,
  isNew: boolean,
): Promise<string> {
  const body = JSON.stringify(wanted)
  if (kind === 'pod' && isNew)
    return begun(marathon, folder.pod, await marathon.ask({ path: folder.pod, method: 'POST', body }))
  const path = `${pathOf(kind, wanted.id)}${kind === 'app' ? '?partialUpdate=false' : ''}`
  return begun(marathon, path, await marathon.ask({ path, method: 'PUT', body }))
}

/** Keeps everything else. Returns the deployment. @throws UnexpectedAnswer like `putDefinition` */
export const setInstances = (marathon: Service, id: string, instances: number): Promise<string> =>
  changeApp(marathon, id, { instances })

/** Returns the deployment. @throws UnexpectedAnswer like `putDefinition` */
export const setVersion = (marathon: Service, id: string, version: string): Promise<string> =>
  changeApp(marathon, id, { version })

async function changeApp(marathon: Service, id: string, change: object): Promise<string> {
  const path = pathOf('app', id)
  return begun(marathon, path, await marathon.ask({ path, method: 'PUT', body: JSON.stringify(change) }))
}

/** Marathon keeps the last 50 versions, `--zk_max_versions`. @throws UnexpectedAnswer */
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
  /** What the agent calls itself. */
  readonly host: string
  readonly agent: string
  readonly ports: readonly number[]
}

/** Empty if there is no such app. @throws UnexpectedAnswer */
export async function runningTasks(marathon: Service, id: string): Promise<readonly RunningTask[]> {
  const path = pathOf('app', id)
  const answer = await marathon.ask({ path })
  if (answer.status === 404) return []
  const { tasks } = readJson(marathon, path, answer, appWithTasks).app
  return tasks
    .filter(({ state }) => state === 'TASK_RUNNING')
    .map(({ host, slaveId, ports }) => ({ host, ports, agent: slaveId ?? '' }))
}

/** Left to itself, Marathon ends the deployments that lock an app (AppsResource.delete). @throws UnexpectedAnswer like `putDefinition` */
export async function removeDefinition(marathon: Service, kind: Kind, id: string): Promise<string> {
  const path = `${pathOf(kind, id)}?force=false`
  return begun(marathon, path, await marathon.ask({ path, method: 'DELETE' }))
}

const result = z.object({ deploymentId: z.string() })

/** For pods only a header names the deployment. */
function begun(marathon: Service, path: string, answer: ServiceAnswer): string {
  if (answer.status < 200 || answer.status > 202) throw refusal(marathon, path, answer)
  const named = answer.headers['marathon-deployment-id'] ?? answer.headers['x-marathon-deployment-id']
  return named ?? readJson(marathon, path, { ...answer, status: 200 }, result).deploymentId
}

/**
 * Starts a deployment back to the state before (mesosphere/marathon DeploymentsResource.cancel).
 * @throws UnexpectedAnswer
 */
export async function rollBackDeployment(marathon: Service, id: string): Promise<void> {
  const path = `/v2/deployments/${encodeURIComponent(id)}`
  const answer = await marathon.ask({ path, method: 'DELETE' })
  if (answer.status !== 404) begun(marathon, path, answer)
}

/** Ids of active deployments that change it. */
export async function deploymentsOf(marathon: Service, kind: Kind, id: string): Promise<readonly string[]> {
  const underWay = await deployments(marathon)
  const isAffected = ({ affectedApps, affectedPods }: (typeof underWay)[number]) =>
    (kind === 'app' ? affectedApps : affectedPods).includes(id)
  return underWay.filter(isAffected).map(deployment => deployment.id)
}
