// Marathon's state in the real ZooKeeper: its apps, deployments, instances, failures and its framework id, under the paths of a real Marathon.
// Paths: mesosphere/marathon core/storage/store/impl/zk; the data is JSON here, protobuf there.
import { defaultMarathonSettings, type MarathonSettings } from '../../../src/clients/marathon/rules/settings.ts'
import { isObject, type Json, type JsonObject, listAt, numberAt, objectAt, parseJson, textAt } from './json.ts'
import { type App, appFrom } from './marathon-app.ts'
import { componentsOf, installedVersion, type NodeConfig } from './node-config.ts'
import type { ZookeeperSession } from './zookeeper-session.ts'

export type Storage = Pick<ZookeeperSession, 'children' | 'ensure' | 'read' | 'readIfThere' | 'remove' | 'write'>

export type Group = { readonly id: string; readonly enforceRole: boolean; readonly dependencies: readonly string[] }

/** Pods count as apps. The root is not among the groups. */
export type Tree = { readonly apps: readonly App[]; readonly groups: readonly Group[] }

export type Deployment = {
  readonly id: string
  readonly version: string
  readonly apps: readonly string[]
  readonly pods: readonly string[]
  readonly steps: readonly Json[]
  /** For a rollback. */
  readonly before: readonly App[]
  readonly newGroups: readonly string[]
  /** Tasks of the apps as they were before; they go once new ones run. */
  readonly replaces: readonly string[]
  /** Milliseconds since 1970. */
  readonly began: number
}

const buckets = 16
const state = '/marathon/state'

/** java.lang.String.hashCode, modulo 16: in which bucket Marathon puts an id. */
function bucketOf(id: string): string {
  let hash = 0
  for (const letter of id) hash = (Math.imul(hash, 31) + letter.charCodeAt(0)) | 0
  return Math.abs(hash % buckets).toString(16)
}

const fileName = (id: string): string => id.replaceAll('/', '_')

type Category = 'apps' | 'deployment' | 'instance' | 'taskFailures'

const pathOf = (category: Category, id: string): string => `${state}/${category}/${bucketOf(id)}/${fileName(id)}`

const firstApps = (version: string): readonly Json[] =>
  [
    { id: '/shop/web', instances: 3, mem: 32 },
    { id: '/shop/queue', instances: 1, mem: 64 },
  ].map((app, index) => ({
    id: app.id,
    version,
    configVersion: version,
    definition: {
      ...app,
      cpus: 0.1,
      cmd: 'sleep 1000000',
      portDefinitions: [{ port: 10_000 + index, name: 'default' }],
    },
  }))

export function marathonSettingsOf(config: NodeConfig): MarathonSettings {
  const minor = Number(componentsOf(installedVersion(config)).marathon.split('.')[1])
  return { ...defaultMarathonSettings, minor, newGroupsEnforceRole: minor >= 9 }
}

export async function keepFirstApps(session: Storage, now: Date, settings: MarathonSettings): Promise<void> {
  for (const app of firstApps(now.toISOString())) await keepApp(session, appFrom(app, settings))
}

export async function loadApps(session: Storage, settings: MarathonSettings): Promise<readonly App[]> {
  await session.ensure(`${state}/internal:storage:version`, JSON.stringify({ format: 'PERSISTENCE_STORE' }))
  return (await all(session, 'apps')).map(app => appFrom(app, settings))
}

/** Marathon never stores an app without its root group (GroupManagerImpl.scala), and dcosctl knows it by that. */
export async function keepApp(session: Storage, app: App): Promise<void> {
  await session.ensure(groupsPath, '{}')
  await keep(session, pathOf('apps', app.id), app)
}

export const forgetApp = (session: Storage, id: string): Promise<void> => session.remove(pathOf('apps', id))

const strings = (value: Json, name: string) => listAt(value, name).filter(each => typeof each === 'string')

const groupsPath = `${state}/group/${bucketOf('root')}/root`

/** None until the first one is changed. */
export async function loadGroups(session: Storage): Promise<readonly Group[]> {
  const stored = parseJson((await session.readIfThere(groupsPath)) ?? '{}')
  return listAt(stored, 'groups')
    .filter(isObject)
    .map(group => ({
      id: textAt(group, 'id'),
      enforceRole: group.enforceRole === true,
      dependencies: strings(group, 'dependencies'),
    }))
}

export const keepGroups = (session: Storage, groups: readonly Group[]): Promise<void> =>
  keep(session, groupsPath, { groups })

export async function loadDeployments(session: Storage, settings: MarathonSettings): Promise<readonly Deployment[]> {
  return (await all(session, 'deployment')).map(value => ({
    id: textAt(value, 'id'),
    version: textAt(value, 'version'),
    apps: strings(value, 'apps'),
    pods: strings(value, 'pods'),
    steps: listAt(value, 'steps'),
    before: listAt(value, 'before').map(app => appFrom(app, settings)),
    newGroups: strings(value, 'newGroups'),
    replaces: strings(value, 'replaces'),
    began: numberAt(value, 'began'),
  }))
}

export const keepDeployment = (session: Storage, deployment: Deployment): Promise<void> =>
  keep(session, pathOf('deployment', deployment.id), deployment)

export const forgetDeployment = (session: Storage, id: string): Promise<void> =>
  session.remove(pathOf('deployment', id))

/** The newest of each instance. */
export const loadTaskIds = async (session: Storage): Promise<readonly string[]> =>
  (await all(session, 'instance')).flatMap(value => Object.keys(objectAt(value, 'tasksMap')))

/** `id` is `shop_web.instance-UUID`, with which the id of its task begins. */
export const keepInstance = (session: Storage, id: string, taskId: string): Promise<void> =>
  keep(session, pathOf('instance', id), { instanceId: { idString: id }, tasksMap: { [taskId]: { taskId } } })

export const forgetInstance = (session: Storage, id: string): Promise<void> => session.remove(pathOf('instance', id))

export const loadFailures = async (session: Storage): Promise<readonly JsonObject[]> =>
  (await session.readIfThere(`${state}/taskFailures`)) === undefined
    ? []
    : (await all(session, 'taskFailures')).filter(isObject)

export const keepFailure = (session: Storage, appId: string, failure: JsonObject): Promise<void> =>
  keep(session, pathOf('taskFailures', appId), failure)

export const forgetFailure = (session: Storage, appId: string): Promise<void> =>
  session.remove(pathOf('taskFailures', appId))

async function keep(session: Storage, path: string, value: Json): Promise<void> {
  const data = JSON.stringify(value)
  await session.ensure(path, data)
  await session.write(path, data)
}

async function all(session: Storage, category: Category): Promise<readonly Json[]> {
  const found: Json[] = []
  await session.ensure(`${state}/${category}`)
  for (const bucket of (await session.children(`${state}/${category}`)).toSorted()) {
    for (const name of (await session.children(`${state}/${category}/${bucket}`)).toSorted()) {
      found.push(parseJson(await session.read(`${state}/${category}/${bucket}/${name}`)))
    }
  }
  return found
}

const frameworkIdPath = `${state}/framework-id/${bucketOf('id')}/id`

/** '' before the first subscription. */
export async function loadFrameworkId(session: Storage): Promise<string> {
  return (await session.readIfThere(frameworkIdPath)) ?? ''
}

export async function keepFrameworkId(session: Storage, id: string): Promise<void> {
  await session.ensure(frameworkIdPath, id)
}
