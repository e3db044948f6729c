// Makes services of Mesos' tasks and Marathon's apps. Pure.

import { z } from 'zod'
import type { AppHealth } from '../../../clients/marathon/app-health.ts'
import type { TaskWithResources } from '../../../clients/mesos/task-resources.ts'
import type { Instance, Service } from '../../../plan/facts/services.ts'
import type { Doubt } from '../../../plan/facts/serving.ts'
import { getServiceKey, isJob, type SeenTask } from '../../../plan/facts/task-ledger.ts'
import type { NodeName } from '../../../plan/types.ts'
import { normalizeServiceName } from '../../dcos/service-name.ts'
import type { LedgerSettings } from './ledger-settings.ts'

export interface ListedTask {
  readonly task: TaskWithResources
  readonly seen: SeenTask
}

interface Facts {
  readonly listed: readonly ListedTask[]
  readonly apps: readonly AppHealth[]
  /** Why tasks that run don't serve, by their names. The others do, if their agents are connected. */
  readonly doubts: ReadonlyMap<string, Doubt>
  readonly absentNodes: ReadonlySet<NodeName>
  readonly drainedNodes: ReadonlySet<NodeName>
}

const capacitySchema = z.object({ minimumHealthCapacity: z.number().default(1) }).optional()
const volumesSchema = z.array(z.object({ persistent: z.unknown().optional() })).optional()
const definitionSchema = z.object({
  upgradeStrategy: capacitySchema,
  container: z.object({ volumes: volumesSchema }).nullish(),
  versionInfo: z.object({ lastConfigChangeAt: z.string() }).optional(),
  // The same of a pod.
  scheduling: z.object({ upgrade: capacitySchema }).optional(),
  volumes: volumesSchema,
  version: z.string().optional(),
})

/** Returns them by `getServiceKey`. The tasks of a deleted app end anyway, and belong to none. */
export function buildServices(facts: Facts, settings: LedgerSettings): ReadonlyMap<string, Service> {
  const tasksByKey = Map.groupBy(facts.listed, ({ seen }) => getServiceKey(seen))
  const services = new Map<string, Service>()
  for (const app of facts.apps) {
    const key = getServiceKey({ service: app.id, isApp: true })
    services.set(key, buildApp(app, tasksByKey.get(key) ?? [], facts, settings))
  }
  const schedulers = new Map(
    facts.apps.flatMap(({ id, app: { labels } = {} }) => {
      const name = labels?.DCOS_PACKAGE_FRAMEWORK_NAME ?? labels?.DCOS_SERVICE_NAME
      return labels?.DCOS_COMMONS_API_VERSION === 'v1' && name ? [[normalizeServiceName(name), { id, name }]] : []
    }),
  )
  const names = new Set(facts.listed.flatMap(({ seen }) => (seen.isApp ? [] : seen.service)))
  const withTasks = new Set([...names].map(normalizeServiceName))
  for (const [normalized, { name }] of schedulers) if (!withTasks.has(normalized)) names.add(name)
  for (const name of names) {
    const key = getServiceKey({ service: name })
    const schedulerAppId = schedulers.get(normalizeServiceName(name))?.id
    services.set(key, buildFramework(name, schedulerAppId, tasksByKey.get(key) ?? [], facts, settings))
  }
  return services
}

function buildApp(app: AppHealth, tasks: readonly ListedTask[], facts: Facts, settings: LedgerSettings): Service {
  const fields = definitionSchema.safeParse(app.definition).data
  const counts = countInstances(tasks, ({ seen }) => seen.name, facts)
  const hasVolumes =
    [...(fields?.container?.volumes ?? []), ...(fields?.volumes ?? [])].some(({ persistent }) => persistent) ||
    counts.instances.some(({ hasVolume }) => hasVolume)
  const version = fields?.versionInfo?.lastConfigChangeAt ?? fields?.version
  return {
    name: app.id,
    kind: app.app ? 'app' : 'pod',
    ...counts,
    wantedCount: app.instances,
    holds: hasVolumes ? 'volume' : undefined,
    minimumHealthCapacity: (fields?.upgradeStrategy ?? fields?.scheduling?.upgrade)?.minimumHealthCapacity ?? 1,
    isIgnored: settings.isIgnored(app.id),
    isBatch: false,
    graceSeconds: app.checks.graceSeconds,
    ...(!app.checks.hasHealthCheck && { readyAfterSeconds: settings.getReadyAfterSeconds(app.id) }),
    definition: app.definition,
    ...(version && { version }),
  }
}

function buildFramework(
  name: string,
  schedulerAppId: string | undefined,
  tasks: readonly ListedTask[],
  facts: Facts,
  settings: LedgerSettings,
): Service {
  // An SDK service starts one executor for each pod.
  const counts = countInstances(tasks, ({ task, seen }) => (schedulerAppId && task.executorId) || seen.name, facts)
  const held = new Set(tasks.map(({ task }) => task.holds))
  const holds = held.has('volume') ? 'volume' : held.has('reservation') ? 'reservation' : undefined
  const isBatch = isJob({ service: name, holds }, settings)
  return {
    name,
    kind: 'framework',
    ...counts,
    wantedCount: counts.instances.length + (isBatch ? 0 : countFailedReplicas(tasks, facts)),
    holds: isBatch ? undefined : holds,
    minimumHealthCapacity: 1,
    isIgnored: false,
    isBatch,
    ...(schedulerAppId && { schedulerAppId }),
  }
}

function countInstances(
  tasks: readonly ListedTask[],
  getInstanceKey: (task: ListedTask) => string,
  { doubts, absentNodes, drainedNodes }: Facts,
): Pick<Service, 'instances' | 'servingCount' | 'startingCount' | 'unsettledAt'> {
  const running = tasks.filter(({ task }) => task.outcome === 'running')
  const serving = new Set(running.map(({ seen }) => seen.name).filter(name => !doubts.has(name)))
  const instances = [...Map.groupBy(running, getInstanceKey).values()].flatMap(own =>
    own.slice(0, 1).map(
      ({ seen: { id, node } }): Instance => ({
        names: [...new Set(own.map(({ seen }) => seen.name))],
        taskId: id,
        node,
        mayServe: own.every(({ task }) => task.isServing) && !absentNodes.has(node),
        hasVolume: own.some(({ task }) => task.holds === 'volume'),
      }),
    ),
  )
  const serves = ({ mayServe, names }: Instance): boolean => mayServe && names.every(name => serving.has(name))
  const isStarting = ({ mayServe, names }: Instance): boolean =>
    mayServe && names.some(name => doubts.get(name) === 'young' || doubts.get(name) === 'not-ready')
  // A framework's next task has another id, and the same name.
  const replaced = new Set(
    running.flatMap(({ task, seen }) => (!seen.isApp && serving.has(seen.name) ? task.name : [])),
  )
  const unsettled = tasks.filter(
    ({ task, seen: { name, node } }) => !serving.has(name) && !replaced.has(task.name) && !drainedNodes.has(node),
  )
  // A task that is staging has no status yet.
  const getTime = ({ task }: ListedTask): number =>
    task.changedAt || (task.outcome === 'running' ? Date.now() / 1000 : 0)
  return {
    instances,
    servingCount: instances.filter(serves).length,
    startingCount: instances.filter(isStarting).length,
    unsettledAt: unsettled.reduce((latest, each) => Math.max(latest, getTime(each)), 0),
  }
}

/** Counts the volumes whose last task has ended against the will of its scheduler, and has no successor anywhere. */
function countFailedReplicas(tasks: readonly ListedTask[], { drainedNodes }: Facts): number {
  const running = tasks.filter(({ task }) => task.outcome === 'running')
  const runningNames = new Set(running.map(({ task }) => task.name))
  const takenNodes = new Set(running.flatMap(({ seen }) => (seen.holds === 'volume' ? seen.node : [])))
  const ended = tasks.filter(({ task, seen }) => task.holds === 'volume' && !takenNodes.has(seen.node))
  const lastByNode = new Map(
    ended.toSorted((a, b) => a.task.changedAt - b.task.changedAt).map(t => [t.seen.node, t.task]),
  )
  return [...lastByNode].filter(
    ([node, { outcome, name }]) =>
      !runningNames.has(name) && (outcome === 'failed' || outcome === 'lost' || drainedNodes.has(node)),
  ).length
}
