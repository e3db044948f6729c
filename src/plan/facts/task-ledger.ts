// The ledger of what must run: each task that has served and is still wanted, followed to its successor on any node.

import type { Presence, RunMemory, WatchedTask } from '../memory.ts'
import type { NodeName } from '../types.ts'
import type { TaskOutcome, TaskRecord } from './tasks.ts'

/** A task of a framework, or an instance of an app or a pod. Its times are in seconds since 1970. */
export interface SeenTask extends Pick<WatchedTask, 'service' | 'isApp' | 'node' | 'holds'> {
  readonly id: string
  readonly name: string
  readonly outcome: TaskOutcome
  readonly isServing: boolean
  readonly startedAt: number
  readonly changedAt: number
}

/** What Mesos and Marathon say at one time. `tasks` also has those that have ended lately. */
export interface TaskSnapshot {
  readonly now: number
  readonly marathonVersion: string
  readonly instancesByApp: ReadonlyMap<string, number>
  readonly tasks: readonly SeenTask[]
}

export interface LedgerRules {
  /** As `upgrade.frameworks` has it. */
  getSetting(framework: string): 'must-return' | 'may-end' | undefined
  isIgnored(app: string): boolean
  isAccepted(difference: string): boolean
  /** dcosctl has begun to work on the node. */
  isTouched(node: NodeName): boolean
  /** The run has begun to work on this node, and has not finished. */
  isOpen(node: NodeName): boolean
  /** Its missing tasks are the last to get a successor. */
  isExcused(node: NodeName): boolean
  /** dcosctl is about to end this task. */
  ends?(task: SeenTask): boolean
}

export interface MissingTask extends WatchedTask {
  readonly name: string
  /** What an override accepts. A task that has recovered since gets another. */
  readonly difference: string
  /** False for a batch job, and for a task of an app that has no reservation and ended on an untouched node. */
  readonly mustReturn: boolean
}

type Entry = readonly [name: string, task: WatchedTask]
type Placed = Pick<WatchedTask, 'service' | 'isApp' | 'node' | 'holds'>

/** A new app counts once it has served so long, and a task that ends by itself sooner has crashed. */
export const steadySeconds = 300

export const isCrash = ({ outcome, isApp, startedAt, changedAt }: SeenTask): boolean =>
  (outcome === 'failed' || (outcome === 'finished' && isApp === true)) && changedAt - startedAt < steadySeconds

/** Older versions of Marathon back off for up to an hour (maxLaunchDelaySeconds). */
export const crashMemorySeconds = 3600

/** The scheduler of a framework is often an app with the same name. */
export const getServiceKey = ({ service, isApp }: Pick<WatchedTask, 'service' | 'isApp'>): string =>
  `${isApp ? 'app' : 'framework'} ${service}`

/** A task with a volume can be replaced only on its node, and any other anywhere. */
const getPlace = (task: Placed): string => `${task.holds === 'volume' ? task.node : ''} ${getServiceKey(task)}`

/** It can't start on another agent. Marathon moves a task that has only its agent's static reservation. */
export const isPinned = ({ isApp, holds }: WatchedTask): boolean => (isApp ? holds === 'volume' : holds !== undefined)

/** Returns the keys of the services with a crash that no later task has outlasted. */
export const listCrashingServices = ({ crashes }: RunMemory): ReadonlySet<string> =>
  new Set(crashes.keys().map(place => place.slice(place.indexOf(' ') + 1)))

const nameLoss = (name: string, acceptedLosses = 0): string =>
  acceptedLosses > 0 ? `${name} (loss ${acceptedLosses + 1})` : name

/** A job is watched only while the run works on the agent that it ran on. */
export const isJob = (
  { service, isApp, holds }: Pick<Placed, 'service' | 'isApp'> & { readonly holds?: string | undefined },
  { getSetting }: Pick<LedgerRules, 'getSetting'>,
): boolean => !isApp && (getSetting(service) ?? (holds ? 'must-return' : 'may-end')) === 'may-end'

/** Returns the ledger as of this snapshot, and the tasks in it that don't serve. */
export function followTasks(
  before: RunMemory,
  snapshot: TaskSnapshot,
  rules: LedgerRules,
): { readonly ledger: RunMemory; readonly missing: readonly MissingTask[] } {
  const { now, instancesByApp } = snapshot
  const isWanted = ({ service, isApp }: Placed) => !isApp || (instancesByApp.has(service) && !rules.isIgnored(service))
  const serving = new Map(snapshot.tasks.filter(task => task.isServing && isWanted(task)).map(t => [t.name, t]))
  const isSteady = ({ changedAt }: SeenTask): boolean => now - changedAt >= steadySeconds
  const apps = followApps(before, snapshot, rules)
  for (const task of serving.values()) if (task.isApp && isSteady(task)) apps.set(task.service, 'present')
  const crashes = followCrashes(before.crashes, snapshot)

  const tasks = new Map<string, WatchedTask>()
  const ended: Entry[] = []
  const finished = Map.groupBy(
    snapshot.tasks.filter(({ outcome, isApp }) => outcome === 'finished' && !isApp),
    getServiceKey,
  )
  for (const [name, task] of before.tasks) {
    if (!isWanted(task) || rules.isAccepted(nameLoss(name, task.acceptedLosses))) continue
    const node = serving.get(name)?.node
    if (node !== undefined) tasks.set(name, node === task.node ? task : { ...task, node })
    else if (!isDone([name, task], finished.get(getServiceKey(task)) ?? [], rules)) ended.push([name, task])
  }
  const servingCounts = new Map<string, number>()
  const count = (task: Placed) => task.isApp && servingCounts.set(task.service, getCount(task) + 1)
  const getCount = ({ service }: Placed): number => servingCounts.get(service) ?? 0
  const hasRoom = (task: Placed): boolean => !task.isApp || getCount(task) < (instancesByApp.get(task.service) ?? 0)
  const watch = (task: SeenTask, endsAfter?: number): void => {
    tasks.set(task.name, toWatchedTask(task, endsAfter, rules))
    count(task)
  }
  for (const task of tasks.values()) count(task)

  const rank = ([, { node }]: Entry): number => (rules.isExcused(node) ? 2 : rules.isTouched(node) ? 0 : 1)
  const newcomers = [...serving.values()].filter(({ name }) => !tasks.has(name))
  const counts = (task: SeenTask): boolean =>
    isSteady(task) || ((!task.isApp || apps.get(task.service) === 'present') && !crashes.has(getPlace(task)))
  const pair = (entries: readonly Entry[], candidates: readonly SeenTask[]) =>
    pairWithSuccessors(entries, candidates, rules, (task, successor) => watch(successor, task.endsAfter))
  // One that still runs, as while its agent restarts, may serve again. A task that is about to crash must not replace it.
  const running = new Set(ended.length > 0 ? snapshot.tasks.flatMap(t => (t.outcome === 'running' ? t.name : [])) : [])
  const byRank = (a: Entry, b: Entry): number => rank(a) - rank(b)
  const { stopped = [], ailing = [] } = Object.groupBy(ended.toSorted(byRank), ([name]) =>
    running.has(name) ? 'ailing' : 'stopped',
  )
  const unreplaced = [
    ...pair(stopped, newcomers),
    ...pair(
      ailing,
      newcomers.filter(task => !tasks.has(task.name) && counts(task)),
    ),
  ].toSorted(byRank)
  for (const task of newcomers)
    if (counts(task) && !tasks.has(task.name) && !isJob(task, rules) && hasRoom(task)) watch(task)
  const ending = rules.ends ? [...serving.values()].filter(task => !task.isApp && rules.ends?.(task)) : []
  const newestStart = ending.length > 0 ? snapshot.tasks.reduce((max, task) => Math.max(max, task.startedAt), 0) : 0
  for (const task of ending) {
    const watched = tasks.get(task.name)
    if (!watched && isJob(task, rules)) watch(task, newestStart)
    else if (watched && watched.endsAfter === undefined) tasks.set(task.name, { ...watched, endsAfter: newestStart })
  }

  // What an app no longer has room for was scaled away.
  const missing = unreplaced.toReversed().flatMap(([name, task]): readonly MissingTask[] => {
    if (!hasRoom(task)) return []
    tasks.set(name, task)
    count(task)
    const mustReturn = task.isApp ? task.holds !== undefined || rules.isTouched(task.node) : !isJob(task, rules)
    return [{ ...task, name, difference: nameLoss(name, task.acceptedLosses), mustReturn }]
  })
  const versions = new Map([['marathon', snapshot.marathonVersion]])
  return { ledger: { ...before, tasks, apps, crashes, versions }, missing: missing.toReversed() }
}

/** Excuses an app's ended task if it never ran, is not wanted, or was a young one of an app that is new or crashing. */
export function createExcuseTest(
  ledger: RunMemory,
  { instancesByApp }: TaskSnapshot,
  { isIgnored }: Pick<LedgerRules, 'isIgnored'>,
) {
  const watched = Map.groupBy(ledger.tasks.values(), getServiceKey)
  const crashing = listCrashingServices(ledger)
  return (task: Pick<SeenTask, 'service' | 'isApp'> & Pick<TaskRecord, 'startedAt' | 'changedAt'>): boolean => {
    const { service, isApp, changedAt = 0, startedAt } = task
    if (!isApp) return false
    if (startedAt === undefined) return true
    const wanted = isIgnored(service) ? 0 : (instancesByApp.get(service) ?? 0)
    const isYoung = changedAt - startedAt < steadySeconds
    const isOnTrial = ledger.apps.get(service) !== 'present' || crashing.has(getServiceKey(task))
    return wanted === 0 || (isYoung && isOnTrial && (watched.get(getServiceKey(task))?.length ?? 0) < wanted)
  }
}

function toWatchedTask(seen: SeenTask, endsAfter: number | undefined, rules: LedgerRules): WatchedTask {
  const { name, service, isApp, node, holds } = seen
  let acceptedLosses = 0
  while (rules.isAccepted(nameLoss(name, acceptedLosses))) acceptedLosses++
  return {
    service,
    node,
    ...(isApp ? { isApp } : rules.isTouched(node) && { isAfterTurn: true }),
    ...(holds && { holds }),
    ...(endsAfter !== undefined && { endsAfter }),
    ...(acceptedLosses > 0 && { acceptedLosses }),
  }
}

/**
 * A task with only a reservation may be a job too. But one that is told to stop may exit with 0 as well.
 * @param finished those of its framework. A short successor may have come and gone unseen
 */
function isDone([name, task]: Entry, finished: readonly SeenTask[], rules: LedgerRules): boolean {
  const { node, endsAfter = Number.POSITIVE_INFINITY } = task
  const isUndisturbed = task.isAfterTurn === true || !rules.isTouched(node)
  const hasFinished = finished.some(other => (other.name === name ? isUndisturbed : other.startedAt > endsAfter))
  if (isJob(task, rules)) return hasFinished || !rules.isOpen(node)
  return hasFinished && task.holds === 'reservation' && rules.getSetting(task.service) === undefined
}

/** Gives each ended task a newcomer of its kind, on the same node if there is one. Returns those that get none. */
function pairWithSuccessors(
  ended: readonly Entry[],
  newcomers: readonly SeenTask[],
  rules: LedgerRules,
  onPair: (task: WatchedTask, successor: SeenTask) => void,
): readonly Entry[] {
  const getKind = (task: Placed): string => `${isJob(task, rules)} ${getPlace(task)}`
  // Other jobs are not in the ledger, so only its start shows that one is new.
  const jobsEndAfter = new Map(ended.map(([, task]) => [getKind(task), task.endsAfter ?? 0]))
  const isNew = (task: SeenTask) => !isJob(task, rules) || task.startedAt > (jobsEndAfter.get(getKind(task)) ?? 0)
  // The one that has served longest is taken first, since a young one may be about to crash.
  const free = new Set(newcomers.filter(isNew).toSorted((a, b) => b.changedAt - a.changedAt))
  const pairBy = (entries: readonly Entry[], getKey: (task: Placed) => string, applies = (_: Placed) => true) => {
    const candidates = Map.groupBy(free, getKey)
    return entries.filter(([, task]) => {
      const successor = applies(task) && candidates.get(getKey(task))?.pop()
      if (successor && free.delete(successor)) onPair(task, successor)
      return !successor
    })
  }
  const notOnSameNode = pairBy(ended, task => `${task.node} ${getKind(task)}`)
  const isOnlyCounted = ({ node }: Placed): boolean => node === ''
  return pairBy(
    pairBy(notOnSameNode, getKind, task => !isOnlyCounted(task)),
    getServiceKey,
    isOnlyCounted,
  )
}

function followApps(before: RunMemory, { instancesByApp, marathonVersion }: TaskSnapshot, { isIgnored }: LedgerRules) {
  const hasNewVersion = (before.versions.get('marathon') ?? marathonVersion) !== marathonVersion
  return followPresence(
    [...before.apps].filter(([id]) => !isIgnored(id)),
    instancesByApp,
    hasNewVersion,
  )
}

/** People delete apps and jobs. Only a new version of the scheduler, or the loss of most at once, suggests something else. */
export function followPresence(
  before: Iterable<readonly [string, Presence]>,
  listed: Pick<ReadonlySet<string>, 'has'>,
  hasNewVersion: boolean,
): Map<string, Presence> {
  const after = new Map(before)
  const present = [...after].flatMap(([id, state]) => (state === 'present' ? id : []))
  const gone = present.filter(id => !listed.has(id))
  const isMost = gone.length >= 2 && gone.length > present.length / 2
  for (const id of gone) after.set(id, isMost ? 'lost-with-most' : hasNewVersion ? 'lost-with-version' : 'deleted')
  for (const id of after.keys()) if (listed.has(id)) after.set(id, 'present')
  return after
}

/** Keeps the last crash of each place until a later task there has lasted, since a new leader forgets ended tasks. */
function followCrashes(before: RunMemory['crashes'], { now, tasks }: TaskSnapshot): RunMemory['crashes'] {
  const crashes = new Map(before)
  const hasLasted = ({ outcome, startedAt, changedAt }: SeenTask): boolean =>
    (outcome === 'running' ? now : changedAt) - startedAt >= steadySeconds
  for (const task of tasks)
    if (isCrash(task) && (task.isApp || task.holds))
      crashes.set(getPlace(task), Math.max(task.changedAt, crashes.get(getPlace(task)) ?? 0))
  for (const task of crashes.size > 0 ? tasks : [])
    if (hasLasted(task) && task.startedAt >= (crashes.get(getPlace(task)) ?? now)) crashes.delete(getPlace(task))
  return new Map([...crashes].filter(([, crashedAt]) => now - crashedAt < crashMemorySeconds))
}
