// Marathon's state in the real ZooKeeper: its apps, deployments, instances, failures and its framework id, under the paths of a real Marathon.
// Paths: mesosphere/marathon core/storage/store/impl/zk; the root group, the framework id and instances with volumes have its formats.
// The rest is JSON of the lab's own.
import { defaultMarathonSettings, type MarathonSettings } from '../../../src/clients/marathon/rules/settings.ts'
import { isObject, type Json, type JsonObject, listAt, numberAt, parseJson, textAt } from './json.ts'
import { type App, appFrom } from './marathon-app.ts'
import { withMissingGroups } from './marathon-groups.ts'
import { decodeRootGroup, encodeRootGroup, toSafePath, toStoredVersion } from './marathon-root-group.ts'
import { componentsOf, installedVersion, type NodeConfig } from './node-config.ts'
import { decode, encode, message, one } from './protobuf.ts'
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
  /** Apps whose count it only lowers. It does not wait for their other instances. */
  readonly lowers: readonly string[]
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

type Category = 'apps' | 'pods' | 'deployment' | 'instance' | 'taskFailures'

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
  const apps = firstApps(now.toISOString()).map(app => appFrom(app, settings))
  for (const app of apps) await keepApp(session, app)
  // Their group is like one from before DC/OS 2.0: it does not enforce its role.
  await keepRootGroup(session, withMissingGroups({ apps, groups: [] }, false), now.toISOString())
}

const appPath = ({ kind, id }: Pick<App, 'kind' | 'id'>): string => pathOf(`${kind}s`, toSafePath(id))

export async function keepApp(session: Storage, app: App): Promise<void> {
  await keep(session, appPath(app), app)
  await keep(session, `${appPath(app)}/${toStoredVersion(app.version)}`, app)
}

/** Its versions stay. */
export const forgetApp = (session: Storage, app: App): Promise<void> => keep(session, appPath(app), Buffer.alloc(0))

export async function hasStoredVersions(session: Storage, id: string): Promise<boolean> {
  const path = appPath({ kind: 'app', id })
  return (await session.readIfThere(path)) !== undefined && (await session.children(path)).length > 0
}

const strings = (value: Json, name: string) => listAt(value, name).filter(each => typeof each === 'string')

const rootGroupPath = `${state}/group/${bucketOf('root')}/root`

export const keepRootGroup = (session: Storage, tree: Tree, version: string): Promise<void> =>
  keep(session, rootGroupPath, encodeRootGroup(tree, version))

/** An app exists if the root group names it, and that version of it is stored. */
export async function loadTree(session: Storage, settings: MarathonSettings): Promise<Tree> {
  await session.ensure(`${state}/internal:storage:version`, JSON.stringify({ format: 'PERSISTENCE_STORE' }))
  const root = (await session.readIfThere(rootGroupPath, 'latin1')) ?? ''
  const { references, groups } = decodeRootGroup(Buffer.from(root, 'latin1'))
  const apps: App[] = []
  for (const reference of references) {
    const stored = await session.readIfThere(`${appPath(reference)}/${reference.version}`)
    if (stored) apps.push(appFrom(parseJson(stored), settings))
  }
  return { apps, groups }
}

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
    lowers: strings(value, 'lowers'),
    began: numberAt(value, 'began'),
  }))
}

export const keepDeployment = (session: Storage, deployment: Deployment): Promise<void> =>
  keep(session, pathOf('deployment', deployment.id), deployment)

export const forgetDeployment = (session: Storage, id: string): Promise<void> =>
  session.remove(pathOf('deployment', id))

export const loadInstances = async (session: Storage): Promise<readonly JsonObject[]> =>
  (await all(session, 'instance')).filter(isObject)

/** `id` is `shop_web.instance-UUID`, with which the id of its task begins. */
export const keepInstance = (session: Storage, id: string, instance: JsonObject): Promise<void> =>
  keep(session, pathOf('instance', id), instance)

export const forgetInstance = (session: Storage, id: string): Promise<void> => session.remove(pathOf('instance', id))

export const loadFailures = async (session: Storage): Promise<readonly JsonObject[]> =>
  (await session.readIfThere(`${state}/taskFailures`)) === undefined
    ? []
    : (await all(session, 'taskFailures')).filter(isObject)

export const keepFailure = (session: Storage, appId: string, failure: JsonObject): Promise<void> =>
  keep(session, pathOf('taskFailures', appId), failure)

export const forgetFailure = (session: Storage, appId: string): Promise<void> =>
  session.remove(pathOf('taskFailures', appId))

async function keep(session: Storage, path: string, value: Json | Buffer): Promise<void> {
  const data = Buffer.isBuffer(value) ? value : JSON.stringify(value)
  await session.ensure(path, data)
  await session.write(path, data)
}

async function all(session: Storage, category: Category): Promise<readonly Json[]> {
  const found: Json[] = []
  await session.ensure(`${state}/${category}`)
  for (const bucket of (await session.children(`${state}/${category}`)).toSorted()) {
    for (const name of (await session.children(`${state}/${category}/${bucket}`)).toSorted()) {
      const data = await session.read(`${state}/${category}/${bucket}/${name}`)
      if (data) found.push(parseJson(data))
    }
  }
  return found
}

const frameworkIdPath = `${state}/framework-id/${bucketOf('id')}/id`

const frameworkId = message({ value: one(1, 'string') })

/** '' before the first subscription. */
export async function loadFrameworkId(session: Storage): Promise<string> {
  const stored = (await session.readIfThere(frameworkIdPath)) ?? ''
  return textAt(decode(frameworkId, Buffer.from(stored)), 'value')
}

export async function keepFrameworkId(session: Storage, id: string): Promise<void> {
  await session.ensure(frameworkIdPath, encode(frameworkId, { value: id }))
}
