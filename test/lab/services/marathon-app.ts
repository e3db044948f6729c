// An app or pod of the simulated Marathon, and the answers with which it refuses one.
// The rules are dcosctl's own. test/unit/clients/marathon/simulated.test.ts compares the answers with recordings.
import { isDeepStrictEqual } from 'node:util'
import { DefinitionValueWithPath } from '../../../src/clients/marathon/definition-node.ts'
import { type DefinitionIssue, isRejectedByMarathon } from '../../../src/clients/marathon/rules/definition-issue.ts'
import { getServicePorts } from '../../../src/clients/marathon/rules/networks.ts'
import type { MarathonSettings } from '../../../src/clients/marathon/rules/settings.ts'
import {
  type AppOrPodKind,
  validateAndNormalizeDefinition,
} from '../../../src/clients/marathon/rules/validate-and-normalize.ts'
import { type Answer, json } from './http.ts'
import { isObject, type Json, type JsonObject, listAt, numberAt, objectAt, textAt } from './json.ts'
import { type Launch, type Program, portOf } from './lab-messages.ts'
import type { Task } from './mesos-model.ts'

export type App = {
  readonly kind: AppOrPodKind
  readonly id: string
  /** Every field as the API shows it, but for what tells of tasks and deployments. */
  readonly definition: JsonObject
  readonly version: string
  readonly configVersion: string
}

/** Ends a request. */
export class Refused extends Error {
  readonly answer: Answer
  constructor(status: number, message: string, more: JsonObject = {}) {
    super(message)
    this.answer = json({ message, ...more }, status)
  }
}

export const notValid = (path: string, error: string): Refused =>
  new Refused(422, 'Object is not valid', { details: [{ path, errors: [error] }] })

/** Types first, then rules, then what no rule has caught. `within`: the place in the body of a group. @throws RunRefusedError */
export function refuseFor(objections: readonly DefinitionIssue[], within: DefinitionIssue['path'] = []): void {
  for (const [kind, message] of [
    ['malformed', 'Invalid JSON'],
    ['invalid', 'Object is not valid'],
  ] as const) {
    const pathOf = ({ path, reportedAt = path }: DefinitionIssue) =>
      [...within, ...reportedAt].map(key => (typeof key === 'number' ? `(${key})` : `/${key}`)).join('') || '/'
    const byPath = Map.groupBy(
      objections.filter(({ kind: is }) => is === kind),
      pathOf,
    )
    const details = [...byPath].map(([path, all]) => ({
      path,
      errors: [...new Set(all.map(({ reason = '' }) => reason))],
    }))
    if (details.length > 0) throw new Refused(422, message, { details })
  }
  const failure = objections.find(isRejectedByMarathon)
  if (failure) throw new Refused(500, failure.reason ?? '')
}

/** Its version is set when it is deployed. @throws RunRefusedError */
export function accepted(
  kind: AppOrPodKind,
  body: Json,
  around: Parameters<typeof validateAndNormalizeDefinition>[2],
  within: DefinitionIssue['path'] = [],
): App {
  const { definition, objections } = validateAndNormalizeDefinition(kind, body, around)
  refuseFor(
    objections.filter(({ kind }) => kind === 'malformed'),
    within,
  )
  refuseFor(objections.filter(({ kind, since = 0 }) => kind !== 'breaks' && since <= around.settings.minor))
  return { kind, id: textAt(definition, 'id'), definition, version: '', configVersion: '' }
}

/** It takes the ports that the app had, and then the first that are free. Adds them to `taken`. */
export function withServicePorts(app: App, before: App | undefined, taken: Set<number>): App {
  const definition = structuredClone(app.definition)
  const own = portNumbers(app)
  const earlier = (before ? portNumbers(before) : []).filter(
    port => port >= 10_000 && port < 20_000 && !own.includes(port),
  )
  for (const { path } of getServicePorts(definition).filter(({ number }) => number === 0)) {
    let free = 10_000
    while (taken.has(free)) free++
    const port = earlier.shift() ?? free
    taken.add(port)
    Reflect.set(Object(new DefinitionValueWithPath(definition).at(...path.slice(0, -1)).value), path.at(-1) ?? '', port)
  }
  return { ...app, definition }
}

export const portNumbers = ({ definition }: App): readonly number[] =>
  getServicePorts(definition).map(({ number = 0 }) => number)

export const instancesOf = ({ kind, definition }: App): number =>
  numberAt(kind === 'app' ? definition : definition.scaling, 'instances')

/** Of one instance. */
export function amountOf({ kind, definition }: App, name: string): number {
  const parts =
    kind === 'app' ? [definition] : listAt(definition, 'containers').map(each => objectAt(each, 'resources'))
  return parts.reduce((sum, part) => sum + numberAt(part, name), 0)
}

export const roleOf = ({ definition }: App): string => textAt(definition, 'role') || 'slave_public'

function dockerImageOf({ definition }: App): string {
  const container = objectAt(definition, 'container')
  return textAt(container, 'type') === 'DOCKER' ? textAt(objectAt(container, 'docker'), 'image') : ''
}

/** The lab has no app's programs. Its tasks run for ever, unless the command is `exit 1` or `sleep SECONDS; exit 1`. */
function secondsUntilFailure({ definition }: App): number | undefined {
  const found = /^(?:sleep (\d+); )?exit 1$/.exec(textAt(definition, 'cmd'))
  return found ? Number(found[1] ?? 0) : undefined
}

/** Returns when a task begins to answer on its ports: at once, unless its command says how long it takes to start. */
export const servesAt = (app: App, { runningAt }: Task): number => runningAt + secondsUntilServing(app)

function secondsUntilServing({ definition }: App): number {
  const [, ofShell, ofWebApp] = /^sleep (\d+); |\/web-app\.ts (\d+)/.exec(textAt(definition, 'cmd')) ?? []
  return Number(ofShell ?? ofWebApp ?? 0)
}

/** Undefined for a task that ends at once. */
function secondsAfterKill({ definition }: App): number | undefined {
  if (!textAt(definition, 'cmd').includes("trap '' TERM")) return undefined
  // Without a grace period, Mesos' command executor waits 3 s.
  return Number(definition.taskKillGracePeriodSeconds ?? 3)
}

/** The ports that an app needs on its host, with 0 for any. */
export function hostPortsOf({ definition }: App): readonly number[] {
  const mappings = listAt(definition.container, 'portMappings').filter(isObject)
  return [
    ...listAt(definition, 'portDefinitions').map(each => (definition.requirePorts ? numberAt(each, 'port') : 0)),
    ...mappings.filter(each => 'hostPort' in each).map(each => numberAt(each, 'hostPort')),
  ]
}

export const portsOfTask = (app: App, taskId: string): readonly number[] =>
  hostPortsOf(app).map((port, index) => port || portOf(taskId, index))

export const readinessChecksOf = ({ definition }: App): readonly Json[] => listAt(definition, 'readinessChecks')

export const isReady = (app: App, task: Task): boolean =>
  readinessChecksOf(app).length === 0 || servesAt(app, task) <= Date.now() / 1000

export const healthChecksOf = ({ definition }: App): readonly JsonObject[] =>
  listAt(definition, 'healthChecks').filter(isObject)

/** Marathon runs the other kinds itself, and Mesos knows nothing of them. */
export const isRunByMesos = (check: JsonObject): boolean => /^(MESOS_|COMMAND)/.test(textAt(check, 'protocol'))

/** Undefined if Mesos does not check the app. */
function secondsUntilMesosChecks(app: App): number | undefined {
  const check = healthChecksOf(app).find(isRunByMesos)
  if (!check) return undefined
  return Math.max(numberAt(check, 'delaySeconds'), check.protocol === 'COMMAND' ? 0 : secondsUntilServing(app))
}

function programOf(app: App, taskId: string): Program | undefined {
  const command = textAt(app.definition, 'cmd')
  if (!command.startsWith('exec /opt/lab/')) return undefined
  return {
    command,
    env: objectAt(app.definition, 'env'),
    healthPath: textAt(healthChecksOf(app).find(isRunByMesos), 'path'),
    port: portsOfTask(app, taskId)[0] ?? portOf(taskId),
    // On a busy machine, the usual 3 s are too few for a program to end in order.
    graceSeconds: Number(app.definition.taskKillGracePeriodSeconds ?? 60),
  }
}

export function launchOf(app: App, agentId: string, taskId: string): Launch {
  const [failsAfter, checkedAfter] = [secondsUntilFailure(app), secondsUntilMesosChecks(app)]
  const endsAfterKill = secondsAfterKill(app)
  const program = programOf(app, taskId)
  return {
    kind: 'launch',
    agentId,
    taskId,
    name: app.id.split('/').toReversed().join('.').slice(0, -1),
    cpus: amountOf(app, 'cpus'),
    mem: amountOf(app, 'mem'),
    gpus: amountOf(app, 'gpus'),
    image: dockerImageOf(app),
    ...(failsAfter !== undefined && { failsAfter }),
    ...(checkedAfter !== undefined && { checkedAfter }),
    ...(endsAfterKill !== undefined && { endsAfterKill }),
    ...(program && { program }),
  }
}

/** How many healthy instances a deployment leaves, and how many run at most (TaskReplaceActor.computeRestartStrategy). */
export function restartLimitsOf(app: App): { minHealthy: number; maxCapacity: number } {
  const { kind, definition } = app
  const { minimumHealthCapacity = 1, maximumOverCapacity = 1 } =
    kind === 'app' ? objectAt(definition, 'upgradeStrategy') : objectAt(objectAt(definition, 'scheduling'), 'upgrade')
  const minHealthy = Math.ceil(instancesOf(app) * Number(minimumHealthCapacity))
  const maxCapacity = Math.floor(instancesOf(app) * (1 + Number(maximumOverCapacity)))
  return { minHealthy, maxCapacity: Math.max(maxCapacity, minHealthy + 1) }
}

/** Then its tasks stay: anything else replaces all of them (AppDefinition.isUpgrade). */
export function onlyScaled(before: App, after: App): boolean {
  const ignored = after.kind === 'app' ? { instances: 0, executorResources: 0 } : { scaling: 0 }
  return isDeepStrictEqual({ ...before.definition, ...ignored }, { ...after.definition, ...ignored })
}

/** From what is stored, also by an older lab. */
export function appFrom(value: Json, settings: MarathonSettings): App {
  const [id, kind] = [textAt(value, 'id'), textAt(value, 'kind') === 'pod' ? 'pod' : 'app'] as const
  const { definition } = validateAndNormalizeDefinition(
    kind,
    { ...objectAt(value, 'definition'), id },
    { settings: { ...settings, newGroupsEnforceRole: false }, asAfterRestart: true },
  )
  return {
    kind,
    id,
    definition,
    version: textAt(value, 'version'),
    configVersion: textAt(value, 'configVersion'),
  }
}
