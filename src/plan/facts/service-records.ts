// Keeps what a run has seen of each service: its lowest count, its outages and its crashes. Pure.

import type { RunMemory, ServiceRecord, WatchedTask } from '../memory.ts'
import type { NodeName } from '../types.ts'
import { type CrashRules, followCrashesOfApp } from './app-crashes.ts'
import { getServiceName, type ServicesView } from './may-go-down.ts'
import { countSpare, type Service } from './services.ts'
import { getServiceKey, listCrashingServices, type MissingTask, type SeenTask } from './task-ledger.ts'

export type RecordRules = CrashRules

interface Look extends ServicesView {
  readonly now: number
  readonly tasks: readonly SeenTask[]
  readonly absentNodes: ReadonlySet<NodeName>
}

/** A task that was killed longer ago than this may be the work of an earlier run. */
const justNowSeconds = 60

/** A lack of instances since the last look. */
interface Dip {
  readonly lowest: readonly [serving: number, of: number]
  /** The run has taken more than the service can spare, which takes an acceptance. */
  readonly isOutage: boolean
}

type TasksByKey = ReadonlyMap<string, readonly SeenTask[]>

/** Returns the records as of this look. */
export function followServices(before: RunMemory, look: Look, rules: RecordRules): RunMemory['services'] {
  const book = new RecordBook(before.services, look.services)
  const tasksByKey = Map.groupBy(look.tasks, getServiceKey)
  const dips = findDips(before, look, tasksByKey, rules)

  recordLowestCounts(book, dips)
  recordOutages(book, before, look, dips)
  recordCrashes(book, look, tasksByKey, rules)
  return book.records
}

class RecordBook {
  readonly records: Map<string, ServiceRecord>
  readonly #services: Look['services']

  constructor(before: RunMemory['services'], services: Look['services']) {
    this.records = new Map(before)
    this.#services = services
  }

  /** Skips a service that is gone. A record that stays the same keeps its identity, by which the journal finds changes. */
  update(key: string, fields: Partial<ServiceRecord>): void {
    const service = this.#services.get(key)
    if (!service) return

    const old = this.records.get(key)
    const record = { name: getServiceName(service), ...old, ...fields }
    if (JSON.stringify(record) !== JSON.stringify(old)) this.records.set(key, record)
  }
}

function recordLowestCounts(book: RecordBook, dips: ReadonlyMap<string, Dip>): void {
  for (const [key, { lowest }] of dips) {
    const [servingCount, fullCount] = lowest
    const lowestSoFar = book.records.get(key)?.lowest?.[0] ?? fullCount
    if (servingCount < lowestSoFar) book.update(key, { lowest })
  }
}

/** An outage begins with a dip that the service can't spare, and lasts until nothing of the service is missing. */
function recordOutages(book: RecordBook, before: RunMemory, look: Look, dips: ReadonlyMap<string, Dip>): void {
  const outages = new Set(look.missing.map(getServiceKey).filter(key => before.services.get(key)?.isOut))
  for (const [key, { isOutage }] of dips) if (isOutage) outages.add(key)

  for (const key of outages) book.update(key, { isOut: true })
  for (const [key, { isOut }] of book.records)
    if (isOut && !outages.has(key)) book.update(key, { isOut: false, outUntil: look.now })
}

/**
 * An app may crash because it needs a service that is out. So a task is excused if it started before the last outage
 * of another service ended.
 */
function recordCrashes(book: RecordBook, look: Look, tasksByKey: TasksByKey, rules: RecordRules): void {
  const outageEnds: { key: string; until: number }[] = []
  for (const [key, { isOut, outUntil }] of book.records) {
    if (isOut) outageEnds.push({ key, until: Number.POSITIVE_INFINITY })
    else if (outUntil) outageEnds.push({ key, until: outUntil })
  }

  for (const [key, service] of look.services) {
    if (service.kind === 'framework' || service.isIgnored) continue
    const excusedUntil = Math.max(0, ...outageEnds.filter(other => other.key !== key).map(({ until }) => until))
    const app = { service, tasks: tasksByKey.get(key) ?? [], now: look.now, excusedUntil }
    const fields = followCrashesOfApp(book.records.get(key), app, rules)
    if (fields) book.update(key, fields)
  }
}

/** Returns the services that have lacked instances since the last look. */
function findDips(before: RunMemory, look: Look, tasksByKey: TasksByKey, rules: RecordRules): ReadonlyMap<string, Dip> {
  const { ledger, services } = look
  const crashing = listCrashingServices(ledger)
  const lacks = Map.groupBy(listLackingTasks(before, look, tasksByKey, rules), getServiceKey)
  // Most looks find no lack, and then need not group a large ledger.
  const watched = Map.groupBy(lacks.size > 0 ? ledger.tasks.values() : [], getServiceKey)

  const dips = new Map<string, Dip>()
  for (const [key, lacking] of lacks) {
    const service = services.get(key)
    const size = watched.get(key)?.length ?? 0
    if (!service || service.isBatch || size === 0) continue

    const takenByRunCount = lacking.filter(task => isWorkedOn(task, rules)).length
    dips.set(key, {
      lowest: [Math.max(0, size - lacking.length), service.kind === 'framework' ? size : service.wantedCount],
      isOutage: takenByRunCount > countSpare(service, size) && !crashing.has(key),
    })
  }

  // The ledger does not have the young tasks of an app that has crashed, but a drain ends them too.
  for (const key of crashing) {
    const service = services.get(key)
    if (!service || service.kind === 'framework' || service.isIgnored || dips.has(key)) continue

    const wasDrained = tasksByKey.get(key)?.some(task => wasJustKilled(task, look.now) && isWorkedOn(task, rules))
    if (wasDrained) dips.set(key, { lowest: [countMayServe(service), service.wantedCount], isOutage: false })
  }
  return dips
}

/** Returns the tasks that are away now, and those that failed or were ended by the run, and have a successor already. */
function listLackingTasks(
  before: RunMemory,
  look: Look,
  tasksByKey: TasksByKey,
  rules: RecordRules,
): readonly WatchedTask[] {
  const listTasksOf = (task: WatchedTask) => tasksByKey.get(getServiceKey(task)) ?? []

  const away = look.missing
    .filter(task => task.isApp || task.mustReturn)
    .filter(task => isAway(task, listTasksOf(task), look, rules))
  const replaced = listReplaced(before, look.ledger).filter(
    task => isWorkedOn(task, rules) || hasFailed(task, listTasksOf(task)),
  )
  return [...away, ...replaced]
}

/** True if a task that the ledger misses has really stopped serving, other than by a deployment. */
function isAway(task: MissingTask, tasksOfService: readonly SeenTask[], look: Look, rules: RecordRules): boolean {
  const own = tasksOfService.find(({ id, name }) => (task.id ? id === task.id : name === task.name))
  // A task that still runs may only be cut off from Mesos, or wait for a new leader's health check.
  if (own?.outcome === 'running') return own.isEnding === true
  // A new leader lists the tasks of an agent only once that has registered again.
  if (!own && look.absentNodes.has(task.node) && !task.isDue) return false
  if (isWorkedOn(task, rules)) return true
  return !wasDeployedAway(own, look.services.get(getServiceKey(task)))
}

/** True if the run was about to end this task, or is working on its agent. */
const isWorkedOn = ({ node, isDue }: Pick<WatchedTask, 'node' | 'isDue'>, { getStage }: RecordRules): boolean =>
  isDue === true || getStage(node) === 'working'

const wasJustKilled = ({ outcome, changedAt }: SeenTask, now: number): boolean =>
  outcome === 'killed' && now - changedAt < justNowSeconds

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
