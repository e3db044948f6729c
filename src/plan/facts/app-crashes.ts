// Counts the crashes of an app during a run, and says whether the run's work is to blame for them. Pure.

import type { RunMemory, ServiceRecord, VersionTrial } from '../memory.ts'
import type { NodeName } from '../types.ts'
import type { Service } from './services.ts'
import { isCrash, type SeenTask, steadySeconds } from './task-ledger.ts'

/** So many crashes on finished agents pause a rollout. */
const maxCrashes = 3

/** Each agent stamps its tasks by its own clock. */
const clockSkewSeconds = 30

/** How an app was when the plan was made. */
export interface PlannedApp {
  /** Undefined if the plan has not recorded it. */
  readonly version: string | undefined
  /** It was whole, and had no recent crash. */
  readonly isStable: boolean
  readonly hasCrashed: boolean
}

export interface CrashRules {
  /** The crashes that Mesos lists then are from before the run. */
  readonly isFirstLook: boolean
  /** By their ids. An app that is not among them is newer than the plan. */
  readonly plannedApps: ReadonlyMap<string, PlannedApp>
  getStage(node: NodeName): 'untouched' | 'working' | 'finished'
  /** Only the checks are left of its turn. */
  isBack(node: NodeName): boolean
}

interface SeenApp {
  readonly service: Service
  readonly tasks: readonly SeenTask[]
  readonly now: number
  /** The crash of a task that has started by then is no sign of a bad agent. */
  readonly excusedUntil: number
}

type CrashFields = Omit<ServiceRecord, 'name'>

/** Returns the fields of the app's record as of this look, or undefined if it needs no record. */
export function followCrashesOfApp(record: CrashFields = {}, app: SeenApp, rules: CrashRules): CrashFields | undefined {
  const { name, version = '' } = app.service
  const planned = rules.plannedApps.get(name)
  const isNewer = !planned || (planned.version !== undefined && planned.version !== version)
  if (planned?.hasCrashed && !isNewer) return undefined

  const { fresh, marks } = findFreshCrashes(record, app.tasks)
  const deployedAt = isNewer ? Date.parse(version) / 1000 || 0 : 0
  const isOfThisVersion = ({ startedAt }: SeenTask): boolean => startedAt >= deployedAt
  const counted = rules.isFirstLook ? [] : fresh.filter(task => isOfThisVersion(task) || !planned?.hasCrashed)

  const isTelling = (task: SeenTask): boolean =>
    (isNewer || planned.isStable) && isOfThisVersion(task) && task.startedAt > app.excusedUntil
  const isUntouched = ({ node }: SeenTask): boolean => rules.getStage(node) === 'untouched'
  const onUntouched = counted.filter(task => isTelling(task) && isUntouched(task))
  const onFinished = counted.filter(task => isTelling(task) && !isUntouched(task) && rules.isBack(task.node))
  const unrelated = (record.unrelated ?? 0) + counted.length - onUntouched.length - onFinished.length

  if (!isNewer) {
    if (fresh.length === 0) return undefined
    return {
      ...marks,
      onFinished: (record.onFinished ?? 0) + onFinished.length,
      onUntouched: (record.onUntouched ?? 0) + onUntouched.length,
      unrelated,
    }
  }

  const { trial, ...closed } = record.trial?.version === version ? { trial: record.trial } : beginTrial(record, version)
  const lifeSeconds = Math.max(trial.lifeSeconds, ...onFinished.map(task => task.changedAt - task.startedAt))
  const witnesses = app.tasks.filter(task => task.isServing && isOfThisVersion(task) && isUntouched(task))
  const hasCrashed = trial.onFinished + onFinished.length > 0
  const provingSeconds = hasCrashed ? Math.min(steadySeconds, 2 * lifeSeconds + 10) : steadySeconds
  const runsWell = trial.runsWell || witnesses.some(({ startedAt }) => app.now - startedAt >= provingSeconds)
  if (fresh.length === 0 && !runsWell && !record.trial) return undefined
  return {
    ...marks,
    ...closed,
    unrelated,
    trial: {
      version,
      onFinished: trial.onFinished + onFinished.length,
      onUntouched: trial.onUntouched + onUntouched.length,
      lifeSeconds,
      runsWell,
    },
  }
}

/** Returns the crashes that no earlier look has seen, and the fields by which the next look knows them. */
function findFreshCrashes({ crashedAt = 0, lastCrashes = [] }: CrashFields, tasks: readonly SeenTask[]) {
  // A failure that only Marathon remembers has no agent, and its age is not known.
  const listed = tasks.filter(
    task => isCrash(task) && task.node !== '' && task.changedAt > crashedAt - clockSkewSeconds,
  )
  const fresh = listed.filter(({ id }) => !lastCrashes.includes(id))
  if (fresh.length === 0) return { fresh, marks: {} }

  const newest = Math.max(crashedAt, ...fresh.map(({ changedAt }) => changedAt))
  const recent = listed.filter(({ changedAt }) => changedAt > newest - 2 * clockSkewSeconds)
  return { fresh, marks: { crashedAt: newest, lastCrashes: recent.map(({ id }) => id) } }
}

/** Books the crashes of the version before, since a cluster may deploy more often than an app crashes. */
function beginTrial(record: CrashFields, version: string) {
  const { onFinished, inDoubt } = countCrashes(record)
  const trial: VersionTrial = { version, onFinished: 0, onUntouched: 0, lifeSeconds: 0, runsWell: false }
  return { onFinished, inDoubt, trial }
}

/** A new version's crashes on finished agents are put down to the run only if it runs well on the others. */
function countCrashes({ onFinished = 0, inDoubt = 0, trial }: CrashFields) {
  if (!trial) return { onFinished, inDoubt }
  if (trial.runsWell && trial.onUntouched === 0) return { onFinished: onFinished + trial.onFinished, inDoubt }
  return { onFinished, inDoubt: inDoubt + trial.onFinished + trial.onUntouched }
}

export function countAllCrashes(record: CrashFields): number {
  const { onFinished, inDoubt } = countCrashes(record)
  return onFinished + inDoubt + (record.onUntouched ?? 0) + (record.unrelated ?? 0)
}

export interface CrashingApp {
  readonly name: string
  /** Its crashes on finished agents, of versions that have run well elsewhere. */
  readonly count: number
  readonly wasDeployed: boolean
  /** `run`: it crashes only on finished agents. `other`: also on untouched ones. */
  readonly blame: 'run' | 'other' | 'maybe-deployment'
}

/** Returns the apps that keep crashing since the run began. */
export function listCrashingApps({ services }: RunMemory): readonly CrashingApp[] {
  const apps: CrashingApp[] = []
  for (const record of services.values()) {
    const { onFinished: count, inDoubt } = countCrashes(record)
    const app = { name: record.name, count, wasDeployed: record.trial !== undefined }
    if (count >= maxCrashes) apps.push({ ...app, blame: record.onUntouched ? 'other' : 'run' })
    else if (count + inDoubt >= maxCrashes) apps.push({ ...app, blame: 'maybe-deployment' })
  }
  return apps
}
