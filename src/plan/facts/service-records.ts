// Keeps what a run has seen of each service: its lowest count, its outages and its crashes. Pure.

import type { RunMemory, ServiceRecord, WatchedTask } from '../memory.ts'
import type { NodeName } from '../types.ts'
import { type CrashRules, followCrashesOfApp } from './app-crashes.ts'
import { getServiceName, type ServicesView } from './may-go-down.ts'
import { countSpare, type Service } from './services.ts'
import { getServiceKey, listCrashingServices, type SeenTask } from './task-ledger.ts'

export type RecordRules = CrashRules

interface Look extends ServicesView {
  readonly now: number
  readonly tasks: readonly SeenTask[]
  readonly absentNodes: ReadonlySet<NodeName>
}

/** A task that was killed before that may be the work of an earlier run. */
const justNowSeconds = 60

/** So many instances have served since the last look, of so many. */
interface Dip {
  readonly lowest: readonly [serving: number, of: number]
  /** The run has taken more than the service can spare, which takes an acceptance. */
  readonly isOutage: boolean
}

export function followServices(before: RunMemory, look: Look, rules: RecordRules): RunMemory['services'] {
  const records = new Map(before.services)
  const update = (key: string, fields: Partial<ServiceRecord>): void => {
    const service = look.services.get(key)
    const record = service && { name: getServiceName(service), ...records.get(key), ...fields }
    if (record && JSON.stringify(record) !== JSON.stringify(records.get(key))) records.set(key, record)
  }
  const tasksByKey = Map.groupBy(look.tasks, getServiceKey)

  // An outage lasts until nothing of the service is missing.
  const outages = new Set(look.missing.map(getServiceKey).filter(key => before.services.get(key)?.isOut))
  for (const [key, { lowest, isOutage }] of findDips(before, look, tasksByKey, rules)) {
    if (lowest[0] < (records.get(key)?.lowest?.[0] ?? lowest[1])) update(key, { lowest })
    if (isOutage) outages.add(key)
  }
  for (const key of outages) update(key, { isOut: true })
  for (const [key, { isOut }] of records)
    if (isOut && !outages.has(key)) update(key, { isOut: false, outUntil: look.now })

  // An app may crash because it needs a service that is out.
  const outUntilByKey = [...records].flatMap(([key, { isOut, outUntil }]) =>
    isOut || outUntil ? { key, until: isOut ? Number.POSITIVE_INFINITY : (outUntil ?? 0) } : [],
  )
  for (const [key, service] of look.services) {
    if (service.kind === 'framework' || service.isIgnored) continue
    const excusedUntil = Math.max(0, ...outUntilByKey.map(other => (other.key === key ? 0 : other.until)))
    const app = { service, tasks: tasksByKey.get(key) ?? [], now: look.now, excusedUntil }
    const fields = followCrashesOfApp(records.get(key), app, rules)
    if (fields) update(key, fields)
  }
  return records
}

/** Returns the services that have lacked instances since the last look. */
function findDips(
  before: RunMemory,
  { now, ledger, missing, services, absentNodes }: Look,
  tasksByKey: ReadonlyMap<string, readonly SeenTask[]>,
  { getStage }: RecordRules,
): ReadonlyMap<string, Dip> {
  const isWorkedOn = ({ node, isDue }: Pick<WatchedTask, 'node' | 'isDue'>): boolean =>
    isDue === true || getStage(node) === 'working'
  const listTasksOf = (task: WatchedTask) => tasksByKey.get(getServiceKey(task)) ?? []

  // A task that still runs may only be cut off from Mesos, or wait for a new leader's health check.
  const isAway = (task: WatchedTask & { readonly name: string }): boolean => {
    const own = listTasksOf(task).find(({ id, name }) => (task.id ? id === task.id : name === task.name))
    if (own?.outcome === 'running') return own.isEnding === true
    // A new leader lists the tasks of an agent only once that has registered again.
    if (!own && absentNodes.has(task.node) && !task.isDue) return false
    return isWorkedOn(task) || !wasDeployedAway(own, services.get(getServiceKey(task)))
  }
  const ended = missing.filter(task => (task.isApp || task.mustReturn) && isAway(task))

  const replaced = listReplaced(before, ledger).filter(task => isWorkedOn(task) || hasFailed(task, listTasksOf(task)))

  const dips = new Map<string, Dip>()
  const crashing = listCrashingServices(ledger)
  const lacks = Map.groupBy([...ended, ...replaced], getServiceKey)
  const watched = Map.groupBy(lacks.size > 0 ? ledger.tasks.values() : [], getServiceKey)
  for (const [key, lacking] of lacks) {
    const service = services.get(key)
    const size = watched.get(key)?.length ?? 0
    if (!service || service.isBatch || size === 0) continue
    dips.set(key, {
      lowest: [Math.max(0, size - lacking.length), service.kind === 'framework' ? size : service.wantedCount],
      isOutage: lacking.filter(isWorkedOn).length > countSpare(service, size) && !crashing.has(key),
    })
  }

  // The ledger does not have the young tasks of an app that has crashed, but a drain ends them too.
  for (const key of crashing) {
    const service = services.get(key)
    const isJustKilled = ({ outcome, changedAt }: SeenTask) => outcome === 'killed' && now - changedAt < justNowSeconds
    const wasDrained = tasksByKey.get(key)?.some(task => isJustKilled(task) && isWorkedOn(task))
    if (!service || service.kind === 'framework' || service.isIgnored || !wasDrained || dips.has(key)) continue
    dips.set(key, { lowest: [countMayServe(service), service.wantedCount], isOutage: false })
  }
  return dips
}

/** Returns the tasks that have ended and got a successor between two looks. An override or a scaling drops one without. */
function listReplaced(before: RunMemory, after: RunMemory): readonly WatchedTask[] {
  const isUnchanged = (name: string): boolean => {
    const [old, current] = [before.tasks.get(name), after.tasks.get(name)]
    if (!old || !current) return false
    return old.node === current.node && (old.id === undefined || old.id === current.id)
  }
  const groupChanged = ({ tasks }: RunMemory) => {
    const changed = [...tasks].filter(([name]) => !isUnchanged(name)).map(([, task]) => task)
    return Map.groupBy(changed, getServiceKey)
  }

  const newcomers = groupChanged(after)
  return [...groupChanged(before)].flatMap(([key, left]) =>
    left.filter(({ node }) => node !== '').slice(0, newcomers.get(key)?.length ?? 0),
  )
}

const hasFailed = ({ id }: WatchedTask, tasks: readonly SeenTask[]): boolean =>
  tasks.some(task => task.id === id && task.outcome !== 'killed' && task.outcome !== 'running')

const countMayServe = ({ instances }: Service): number => instances.filter(({ mayServe }) => mayServe).length

/** A deployment kills a task once its successor runs. */
const wasDeployedAway = (task: SeenTask | undefined, service: Service | undefined): boolean =>
  task?.outcome === 'killed' && task.isApp === true && !!service && countMayServe(service) >= service.wantedCount
