// The answers of the simulated Marathon as JSON. Shapes: mesosphere/marathon docs/docs/rest-api (RAML).

import { getParentGroupId, isTopLevelId } from '../../../src/clients/marathon/ids.ts'
import { defaultMarathonSettings, type MarathonSettings } from '../../../src/clients/marathon/rules/settings.ts'
import { validateAndNormalizeDefinition } from '../../../src/clients/marathon/rules/validate-and-normalize.ts'
import { isObject, type Json, type JsonObject, listAt, textAt } from './json.ts'
import type { Place } from './lab-messages.ts'
import {
  type App,
  instancesOf,
  isReady,
  portsOfTask,
  Refused,
  readinessChecksOf,
  refuseFor,
  roleOf,
} from './marathon-app.ts'
import { summarizeDeclines } from './marathon-offers.ts'
import { instanceIdOf } from './marathon-resident.ts'
import type { MarathonState } from './marathon-state.ts'
import type { Deployment } from './marathon-store.ts'
import type { Task } from './mesos-model.ts'

export type MarathonFacts = {
  readonly address: string
  readonly version: string
  readonly elected: boolean
  readonly leader: string | undefined
  readonly frameworkId: string
  readonly apps: readonly App[]
  readonly deployments: readonly Deployment[]
  readonly tasks: readonly Task[]
  /** The fault of a deployment that does not end. */
  readonly deploymentRuns: boolean
  readonly leaderSince: number | undefined
  readonly startTime: number
}

/** `/shop/web` → `shop_web`, the first part of its tasks' names. */
export const taskPrefix = (appId: string): string => appId.slice(1).replaceAll('/', '_')

export const tasksOfApp = (tasks: readonly Task[], app: App): readonly Task[] =>
  tasks.filter(({ id }) => id.startsWith(`${taskPrefix(app.id)}.`))

const deploymentId = '6c1e5a0e-1f0f-4b7e-9f4e-2c8f0d1a7b55'

export const notFound = (what: string): Refused => new Refused(404, `${what} does not exist`, { details: [] })

/** @throws RunRefusedError for the check that the real one stores, but can't show */
export function definitionView({ kind, definition, version, configVersion }: App): JsonObject {
  if (definition.check)
    refuseFor(
      validateAndNormalizeDefinition(kind, definition, { settings: defaultMarathonSettings }).objections.filter(
        ({ kind }) => kind === 'breaks',
      ),
    )
  const versionInfo = { lastScalingAt: version, lastConfigChangeAt: configVersion }
  return { ...definition, version, ...(kind === 'app' ? { versionInfo } : {}) }
}

export function appView(facts: MarathonFacts, state: MarathonState, app: App): JsonObject {
  const { apps, deployments: all, deploymentRuns } = facts
  const tasks = taskViews(state, app)
  const countIn = (name: string) => tasks.filter(task => task.state === name).length

  // A task that is staging or ending counts too, with the results of its instance.
  const alives = tasks
    .filter(task => /^TASK_(STAGING|RUNNING|KILLING)$/.test(textAt(task, 'state')))
    .map(task =>
      listAt(task, 'healthCheckResults')
        .filter(isObject)
        .map(({ alive }) => alive),
    )

  return {
    ...definitionView(app),
    tasksStaged: countIn('TASK_STAGING'),
    tasksRunning: countIn('TASK_RUNNING'),
    tasksHealthy: alives.filter(results => results.length > 0 && results.every(Boolean)).length,
    tasksUnhealthy: alives.filter(results => results.includes(false)).length,
    deployments: [
      ...all.filter(deployment => deployment.apps.includes(app.id)).map(({ id }) => ({ id })),
      ...(deploymentRuns && app.id === apps[0]?.id ? [{ id: deploymentId }] : []),
    ],
    tasks,
  }
}

/** An instance that waits shows its last task, also after that has ended. */
export function taskViews(state: MarathonState, app: App): readonly JsonObject[] {
  const withVolumes = state.residents.of(app.id)
  const view = (id: string, { agentId, host }: Place, taskState: string): JsonObject => {
    const resident = withVolumes.find(({ task }) => task?.id === id)
    const { '@region': region, '@zone': zone } = state.attributes[agentId] ?? {}
    return {
      id,
      appId: app.id,
      slaveId: agentId,
      host,
      state: taskState,
      ports: [],
      healthCheckResults: state.health.show(id),
      localVolumes: resident?.reservation?.volumeIds ?? [],
      role: resident?.role ?? roleOf(app),
      ...(region && zone && { region, zone }),
    }
  }
  const ofActive = (id: string) => ({ ports: portsOfTask(app, id), version: state.versionOfTask(app, id) })

  const views = tasksOfApp(state.tasks, app).map(
    (task): JsonObject => ({
      ...view(task.id, { agentId: task.agentId, host: task.address }, task.state),
      ...ofActive(task.id),
      stagedAt: new Date(task.startingAt * 1000).toISOString(),
      startedAt: new Date(task.runningAt * 1000).toISOString(),
    }),
  )
  for (const { id, ...place } of state.startingOf(app))
    views.push({ ...view(id, place, 'TASK_STAGING'), ...ofActive(id) })
  for (const { id, agentId, address, state: end } of tasksOfApp(state.ended, app))
    views.push(view(id, { agentId, host: address }, end))

  for (const { task, agent } of withVolumes) {
    if (!task || !agent || views.some(({ id }) => id === task.id)) continue
    views.push(view(task.id, agent, `TASK_${task.condition.replace('Provisioned', 'Staging').toUpperCase()}`))
  }
  return views
}

/** Marathon asks only the tasks that a running deployment has started. */
export function readinessViews(state: MarathonState, appId: string): readonly JsonObject[] {
  const app = state.app(appId)
  const deployment = state.deployments.find(({ apps }) => apps.includes(appId))
  if (!app || !deployment) return []

  const started = tasksOfApp(state.tasks, app).filter(({ startingAt }) => startingAt >= deployment.began / 1000)
  return started.flatMap(task =>
    readinessChecksOf(app).map(check => ({ name: textAt(check, 'name'), taskId: task.id, ready: isReady(app, task) })),
  )
}

/** An instance is one task here, however many containers it has. */
export function podStatus({ tasks }: MarathonFacts, pod: App): JsonObject {
  const running = tasksOfApp(tasks, pod).filter(({ state }) => state === 'TASK_RUNNING')
  return {
    id: pod.id,
    spec: definitionView(pod),
    status: running.length >= instancesOf(pod) ? 'STABLE' : 'DEGRADED',
    statusSince: pod.version,
    instances: running.map(({ id, agentId, address }) => ({
      id: instanceIdOf(id),
      status: 'STABLE',
      agentId,
      agentHostname: address,
    })),
    terminationHistory: [],
  }
}

export function groupView(
  facts: MarathonFacts,
  state: MarathonState,
  id: string,
  embed: readonly string[],
): JsonObject {
  const { groups } = state
  const own = groups.find(group => group.id === id)
  const children = <T extends { readonly id: string }>(name: string, all: readonly T[]) =>
    embed.length === 0 || embed.includes(`group.${name}`) ? all.filter(child => getParentGroupId(child.id) === id) : []
  return {
    id,
    apps: children('apps', facts.apps).flatMap(app => (app.kind === 'app' ? appView(facts, state, app) : [])),
    pods: children('pods', facts.apps).flatMap(pod => (pod.kind === 'pod' ? podStatus(facts, pod) : [])),
    groups: children('groups', groups).map(child => groupView(facts, state, child.id, embed)),
    dependencies: own?.dependencies ?? [],
    version:
      facts.apps
        .map(({ version }) => version)
        .toSorted()
        .at(-1) ?? '',
    ...(own && isTopLevelId(id) ? { enforceRole: own.enforceRole } : {}),
  }
}

/** All steps run at once here, so the last one counts as the current one. */
const deploymentView = (
  state: MarathonState,
  { id, version, apps, pods, steps }: Pick<Deployment, 'id' | 'version' | 'apps' | 'pods' | 'steps'>,
): Json => ({
  id,
  version,
  affectedApps: apps,
  affectedPods: pods,
  steps,
  currentActions: listAt(steps.at(-1), 'actions')
    .filter(isObject)
    .map(action => ({ ...action, readinessCheckResults: readinessViews(state, textAt(action, 'app')) })),
  currentStep: steps.length,
  totalSteps: steps.length,
})

export function deployments(
  { apps: [first], deployments: all, deploymentRuns }: MarathonFacts,
  state: MarathonState,
): Json {
  if (!deploymentRuns || !first) return all.map(each => deploymentView(state, each))
  const steps = [{ actions: [{ action: 'ScaleApplication', app: first.id }] }]
  return [...all, { id: deploymentId, version: first.version, apps: [first.id], pods: [], steps }].map(each =>
    deploymentView(state, each),
  )
}

export const queue = (state: MarathonState): JsonObject => ({
  queue: state.apps.flatMap(app => {
    // An instance leaves the queue only once its task runs.
    const count = state.countScheduled(app) + state.startingOf(app).length
    if (count === 0) return []

    const secondsLeft = state.failures.secondsLeft(app)
    const wholeSeconds = Math.trunc(secondsLeft ?? -1)
    const failedAt = secondsLeft === undefined ? undefined : state.failures.lastOf(app)?.timestamp
    return {
      count,
      role: roleOf(app),
      delay: { timeLeftSeconds: Math.max(0, wholeSeconds), overdue: wholeSeconds < 0 },
      since: failedAt ?? app.version,
      processedOffersSummary: { rejectSummaryLastOffers: summarizeDeclines(state.declinesOf(app)) },
      [app.kind]: definitionView(app),
    }
  }),
})

export function info(facts: MarathonFacts, settings: MarathonSettings): JsonObject {
  return {
    name: 'marathon',
    version: facts.version,
    buildref: 'simulated',
    elected: facts.elected,
    ...(facts.leader === undefined ? {} : { leader: facts.leader }),
    ...(facts.frameworkId === '' ? {} : { frameworkId: facts.frameworkId }),
    marathon_config: {
      framework_name: 'marathon',
      ha: true,
      hostname: facts.address,
      mesos_role: settings.role,
      features: settings.features,
      default_network_name: settings.defaultNetwork ?? null,
      new_group_enforce_role: settings.newGroupsEnforceRole ? 'Top' : 'Off',
    },
    zookeeper_config: { zk_max_versions: 50, zk_session_timeout: 10000, zk_timeout: 10000 },
    http_config: { http_port: 8080, https_port: 8443 },
  }
}

/** Only the metrics that operators read; names of Marathon 1.7 and later. */
export function metrics(facts: MarathonFacts): JsonObject {
  const gauge = (value: number): Json => ({ value })
  const led = facts.leaderSince === undefined ? 0 : Date.now() / 1000 - facts.leaderSince
  return {
    version: '4.0.0',
    gauges: {
      'marathon.apps.active.gauge': gauge(facts.apps.length),
      'marathon.deployments.active.gauge': gauge(facts.deployments.length + (facts.deploymentRuns ? 1 : 0)),
      'marathon.instances.running.gauge': gauge(facts.tasks.length),
      'marathon.instances.staged.gauge': gauge(0),
      'marathon.leadership.duration.gauge.seconds': gauge(led),
      'marathon.uptime.gauge.seconds': gauge(Date.now() / 1000 - facts.startTime),
    },
    counters: {},
    histograms: {},
    meters: {},
    timers: {},
  }
}
