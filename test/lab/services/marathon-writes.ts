// The calls of the simulated Marathon that change something: what they refuse, and the deployment that they begin.
// Source: mesosphere/marathon api/v2/{Apps,AppTasks,Tasks,Pods,Groups,Deployments,Queue}Resource.scala, api/TaskKiller.scala.
import { isWithinGroup, toAbsoluteAppId } from '../../../src/clients/marathon/ids.ts'
import type { AppOrPodKind } from '../../../src/clients/marathon/rules/validate-and-normalize.ts'
import { type Answer, json } from './http.ts'
import { isObject, type Json, type JsonObject, listAt, textAt } from './json.ts'
import { type App, accepted, notValid, Refused } from './marathon-app.ts'
import { withApp, withGroupBody, without } from './marathon-groups.ts'
import { instanceIdOf } from './marathon-resident.ts'
import type { MarathonState } from './marathon-state.ts'
import { stepsBetween } from './marathon-steps.ts'
import type { Tree } from './marathon-store.ts'
import { definitionView, notFound, tasksOfApp, taskViews } from './marathon-views.ts'

export type Call = {
  readonly state: MarathonState
  /** From the path; `/` if it names none. */
  readonly id: string
  readonly query: URLSearchParams
  readonly body: Json
}

export const writes: Readonly<Record<string, (call: Call) => Promise<Answer>>> = {
  'POST apps': call => create(call, 'app'),
  'PUT apps': putApps,
  'PATCH apps': putApps,
  'DELETE apps': removeApp,
  'POST pods': call => create(call, 'pod'),
  'PUT pods': putPod,
  'DELETE pods': removePod,
  'POST groups': createGroup,
  'PUT groups': putGroup,
  'PATCH groups': patchGroup,
  'DELETE groups': removeGroup,
  'DELETE deployments': stop,
  'POST tasks': killTasks,
  'DELETE queue': resetDelay,
}

const notAllowed = () => new Refused(405, 'Method Not Allowed')

async function deploy(
  { state, query }: Call,
  tree: Tree,
  status = 200,
  force = query.get('force') === 'true',
): Promise<Answer> {
  return begun(await state.deploy(tree, { force }), status)
}

function begun({ id, version }: { id: string; version: string }, status: number): Answer {
  const answer = json({ version, deploymentId: id }, status)
  return { ...answer, headers: { ...answer.headers, 'Marathon-Deployment-Id': id } }
}

async function deployAndShow(call: Call, app: App, status: number): Promise<Answer> {
  const answer = await deploy(call, withApp(call.state, app), status)
  const deployments = [{ id: answer.headers['Marathon-Deployment-Id'] }]
  const tasks = { tasksStaged: 0, tasksRunning: 0, tasksHealthy: 0, tasksUnhealthy: 0, tasks: [], deployments }
  // This answer does not have the chosen service ports yet.
  const view = { ...definitionView(call.state.app(app.id) ?? app), ...app.definition }
  return { ...answer, body: JSON.stringify(app.kind === 'app' ? { ...view, ...tasks } : view) }
}

async function create(call: Call, kind: AppOrPodKind): Promise<Answer> {
  const { state, id, body } = call
  if (id !== '/') throw new Refused(501, `The lab does not simulate POST of ${id}`)
  const app = accepted(kind, body, { settings: state.settings })
  if (state.find(kind, app.id))
    throw new Refused(409, `${kind === 'app' ? 'An app' : 'A pod'} with id [${app.id}] already exists.`)
  return deployAndShow(call, app, 201)
}

async function putApps(call: Call): Promise<Answer> {
  const { state, id, body } = call
  if (/\/(restart|tasks|versions)$/.test(id)) throw notAllowed()
  if (id !== '/') return deploy(call, withApp(state, updated(call)), state.find('app', id) ? 200 : 201)
  if (!Array.isArray(body))
    throw new Refused(422, 'Invalid JSON', { details: [{ path: '', errors: ['error.expected.jsarray'] }] })
  if (body.some(each => textAt(each, 'id') === ''))
    throw new Refused(422, 'requirement failed: App Update must have app id set')
  const apps = body.map(each => updated({ ...call, body: each, id: toAbsoluteAppId(textAt(each, 'id')) }))
  return deploy(call, apps.reduce<Tree>(withApp, state))
}

function updated({ state, id, query, body }: Call): App {
  const before = state.find('app', id)?.definition
  const given = Object.fromEntries(
    Object.entries(isObject(body) ? body : {}).filter(([name, value]) => name !== 'id' && value !== null),
  )
  if (given.version) {
    if (Object.keys(given).length > 1)
      throw notValid('/', "The 'version' field may only be combined with the 'id' field.")
    const then = state.versionsOf(id).find(({ version }) => version === given.version)
    if (!before || !then) throw new Refused(404, `App '${id}' does not exist`)
    return then
  }
  // The real one loses these, too.
  const whole: JsonObject =
    query.get('partialUpdate') === 'false'
      ? { ...given, executorResources: null }
      : {
          ...before,
          executorResources: null,
          resourceLimits: null,
          ...(given.ports ? { portDefinitions: null } : {}),
          ...(given.uris ? { fetch: null } : {}),
          ...given,
        }
  const around = { settings: state.settings, before, asAfterRestart: true } as const
  const { upgradeStrategy = null, unreachableStrategy = null } = accepted('app', { ...whole, id }, around).definition
  // It validates after it has filled in the strategies.
  return accepted('app', { ...whole, id, upgradeStrategy, unreachableStrategy }, around)
}

async function removeApp(call: Call): Promise<Answer> {
  const { state, id, query } = call
  if (id === '/') throw notAllowed()
  const [, appId, taskId] = /^(.+)\/tasks\/([^/]+)$/.exec(id) ?? []
  if (appId && taskId) return killTask({ ...call, id: appId }, taskId)
  if (!state.find('app', id)) throw new Refused(404, `App '${id}' does not exist`)
  // The only request that forces unless it is told not to.
  return deploy(call, without(state, id), 200, query.get('force') !== 'false')
}

async function putPod(call: Call): Promise<Answer> {
  const { state, id, body } = call
  return deployAndShow(
    call,
    accepted('pod', body, { settings: state.settings, before: state.find('pod', id)?.definition }),
    200,
  )
}

async function removePod(call: Call): Promise<Answer> {
  const [podId = '', instanceId] = call.id.split('::instances/')
  if (instanceId) return killPodInstance({ ...call, id: podId }, instanceId)
  if (!call.state.find('pod', call.id)) throw notFound(`Pod '${call.id}'`)
  return { ...(await deploy(call, without(call.state, call.id), 202)), body: '' }
}

async function createGroup(call: Call): Promise<Answer> {
  const { state, body } = call
  const id = toAbsoluteAppId(textAt(body, 'id'), call.id)
  if (state.hasGroup(id)) throw new Refused(409, `Group ${id} is already created. Use PUT to change this group.`)
  if (state.find('app', id)) throw new Refused(409, `An app with the path ${id} already exists.`)
  return putGroup({ ...call, id }, 201)
}

async function putGroup(call: Call, status = 200): Promise<Answer> {
  const { state, id, body, query } = call
  const tree = withGroupBody(
    state,
    { ...(isObject(body) ? body : {}), id: id === '/' ? textAt(body, 'id') || id : id },
    state.settings,
  )
  return query.get('dryRun') === 'true' ? json({ steps: stepsBetween(state, tree) }) : deploy(call, tree, status)
}

async function patchGroup(call: Call): Promise<Answer> {
  const { state, id, body } = call
  if (id === '/') throw notAllowed()
  if (!state.hasGroup(id)) throw notFound(`Group '${id}'`)
  await putGroup({ ...call, body: { enforceRole: isObject(body) ? (body.enforceRole ?? null) : null } })
  return { status: 200, headers: {}, body: '' }
}

async function removeGroup(call: Call): Promise<Answer> {
  if (!call.state.hasGroup(call.id)) throw new Refused(404, `Group '${call.id}' does not exist`)
  return deploy(call, without(call.state, call.id))
}

/** Returns the tasks as they were. An id stands for its instance, whatever its incarnation. */
async function kill(
  { state, query }: Call,
  apps: readonly App[],
  ids: readonly string[],
): Promise<readonly JsonObject[]> {
  if (query.get('scale') === 'true') throw new Refused(501, 'The lab does not simulate scale=true')
  const isNamed = (taskId: string) => ids.map(instanceIdOf).includes(instanceIdOf(taskId))
  const tasks = apps.flatMap(app => taskViews(state, app)).filter(task => isNamed(textAt(task, 'id')))
  for (const { id } of apps.flatMap(app => tasksOfApp(state.tasks, app))) if (isNamed(id)) state.requestKill(id)
  if (query.get('wipe') === 'true') for (const id of ids) await state.residents.wipe(instanceIdOf(id))
  return tasks
}

const noSuchTask = (id: string) => new Refused(404, `Task '${id}' does not exist`)

/** The instances of pods are left alone, without a word. */
async function killTasks(call: Call): Promise<Answer> {
  if (call.id !== '/delete') throw notAllowed()
  const apps = call.state.apps.filter(({ kind }) => kind === 'app')
  return json({ tasks: await kill(call, apps, listAt(call.body, 'ids').map(String)) })
}

async function killTask(call: Call, taskId: string): Promise<Answer> {
  const app = call.state.app(call.id)
  if (!app) throw new Refused(404, `App '${call.id}' does not exist`)
  const [task] = await kill(call, [app], [taskId])
  if (!task) throw noSuchTask(taskId)
  return json({ task })
}

async function killPodInstance(call: Call, instanceId: string): Promise<Answer> {
  if (!/^.+\.(instance|marathon)-[^.]+$/.test(instanceId)) throw notValid('/', 'must fully match regular expression')
  const pod = call.state.app(call.id)
  if (!pod) throw new Refused(404, `App '${call.id}' does not exist`)
  const [task] = await kill(call, [pod], [instanceId])
  if (!task) throw noSuchTask(instanceId)
  return json({
    instanceId,
    agentInfo: { host: textAt(task, 'host'), agentId: textAt(task, 'slaveId'), attributes: [] },
    state: { condition: 'Running', since: textAt(task, 'startedAt'), goal: 'Running' },
    runSpecVersion: pod.version,
  })
}

async function resetDelay({ state, id: path }: Call): Promise<Answer> {
  if (!path.endsWith('/delay')) throw notAllowed()
  const id = path.slice(0, -'/delay'.length)
  const app = state.app(id)
  if (!app || state.countScheduled(app) === 0) throw new Refused(404, `Application ${id} not found in tasks queue.`)
  state.failures.resetDelay(app)
  return { status: 204, headers: {}, body: '' }
}

async function stop({ state, id, query }: Call): Promise<Answer> {
  const found = state.deployments.find(deployment => `/${deployment.id}` === id)
  if (!found) throw notFound(`DeploymentPlan ${id.slice(1)}`)
  if (query.get('force') === 'true') {
    await state.cancel(found.id)
    return { status: 202, headers: {}, body: '' }
  }
  const apps = [...state.apps.filter(app => ![...found.apps, ...found.pods].includes(app.id)), ...found.before]
  const groups = state.groups.filter(
    group => !found.newGroups.includes(group.id) || apps.some(app => isWithinGroup(app.id, group.id)),
  )
  // After every rollback, the version is the time at which Marathon started.
  return begun(await state.deploy({ apps, groups }, { force: true, version: state.startedAt }), 200)
}
