// Apps with a persistent volume, for tests. Only real Mesos makes the volumes' folders on the agents.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { hangLimitMs } from '../utils/hang-limit.ts'
import type { Lab } from './lab.ts'
import { type Json, type JsonObject, listAt, objectAt, parseJson, textAt } from './services/json.ts'

export interface VolumeFolder {
  /** As `a1`. */
  readonly agent: string
  readonly role: string
  /** The persistence id. */
  readonly id: string
  readonly appId: string
  /** As this machine sees it. */
  readonly path: string
}

const patiently = { timeout: hangLimitMs, interval: 500 }

/** Asks the Marathon of m1, and tries again while none leads. Throws if it refuses. */
export async function askMarathon(lab: Lab, method: string, path: string, body?: Json): Promise<Json> {
  const retries = '--retry 90 --retry-delay 1 --retry-connrefused'
  const data = body === undefined ? '' : "-H 'Content-Type: application/json' -d @-"
  const { exit, stdout, stderr } = await lab
    .node('m1')
    .exec(`curl -fsS ${retries} -X ${method} ${data} 'm1:8080${path}'`, { input: JSON.stringify(body), timeout: 120 })
  if (exit !== 0) throw new Error(`${method} ${path}: ${stderr}`)
  return stdout === '' ? null : parseJson(stdout)
}

/** The tasks that Marathon lists. An instance with a volume keeps its last one, also after that has ended. */
export const listAppTasks = async (lab: Lab, appId: string): Promise<readonly Json[]> =>
  listAt(objectAt(await askMarathon(lab, 'GET', `/v2/apps${appId}`), 'app'), 'tasks')

/** Until it has no deployment, and so many tasks run. */
export async function untilAppRuns(lab: Lab, appId: string, instances = 1): Promise<void> {
  await expect
    .poll(() => askMarathon(lab, 'GET', `/v2/apps${appId}`), patiently)
    .toMatchObject({ app: { tasksRunning: instances, deployments: [] } })
}

/** Waits until it runs. Its role is its top-level group if that is new, as `data` for `/data/orders`, and else `slave_public`. */
export async function startAppWithVolume(
  lab: Lab,
  appId: string,
  { instances = 1, agent, ...more }: { instances?: number; agent?: string } & JsonObject = {},
): Promise<void> {
  await askMarathon(lab, 'PUT', `/v2/apps${appId}`, {
    ...{ cmd: 'sleep infinity', cpus: 0.1, mem: 32, instances },
    container: { type: 'MESOS', volumes: [{ containerPath: 'data', mode: 'RW', persistent: { size: 50 } }] },
    ...(agent && { constraints: [['hostname', 'IS', lab.node(agent).address]] }),
    ...more,
  })
  await untilAppRuns(lab, appId, instances)
}

/** Waits until it is done. */
export async function scaleApp(lab: Lab, appId: string, instances: number): Promise<void> {
  await askMarathon(lab, 'PUT', `/v2/apps${appId}?force=true`, { instances })
  await untilAppRuns(lab, appId, instances)
}

/** Does not wait. With `wipe`, their instances and volumes go too. */
export async function killAppTasks(lab: Lab, appId: string, { wipe = false } = {}): Promise<void> {
  const ids = (await listAppTasks(lab, appId)).map(task => textAt(task, 'id'))
  await askMarathon(lab, 'POST', `/v2/tasks/delete?wipe=${wipe}`, { ids })
}

const namesIn = (folder: string): readonly string[] => (existsSync(folder) ? readdirSync(folder).toSorted() : [])

/** What is on the agents' disks, of all apps or of one. */
export function listVolumeFolders(lab: Lab, appId?: string): readonly VolumeFolder[] {
  return lab.description.nodes
    .filter(node => node.role === 'agent')
    .flatMap(({ name: agent }) => {
      const roles = join(lab.node(agent).disk, 'var/lib/mesos/slave/volumes/roles')
      return namesIn(roles).flatMap(role =>
        namesIn(join(roles, role)).map(id => {
          const appId = `/${id.replace(/#.*/, '').replaceAll('_', '/')}`
          return { agent, role, id, appId, path: join(roles, role, id) }
        }),
      )
    })
    .filter(folder => appId === undefined || folder.appId === appId)
}

/** Into each volume of the app. Throws if it has none. */
export function writeVolumeFile(lab: Lab, appId: string, text: string, name = 'file'): void {
  const folders = listVolumeFolders(lab, appId)
  if (folders.length === 0) throw new Error(`No agent has a volume of ${appId}.`)
  for (const { path } of folders) writeFileSync(join(path, name), text)
}

/** One entry for each volume of the app: undefined where it lacks the file. */
export const readVolumeFiles = (lab: Lab, appId: string, name = 'file'): readonly (string | undefined)[] =>
  listVolumeFolders(lab, appId).map(({ path }) =>
    existsSync(join(path, name)) ? readFileSync(join(path, name), 'utf8') : undefined,
  )
