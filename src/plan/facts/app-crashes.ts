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
  /** The app was whole, and had no recent crash. */
  readonly isStable: boolean
  readonly hasCrashed: boolean
}

export interface CrashRules {
  /** The crashes that Mesos lists at the run's first look are from before the run. */
  readonly isFirstLook: boolean
  /** The plan's apps, by their ids. An app that is not among them is newer than the plan. */
  readonly plannedApps: ReadonlyMap<string, PlannedApp>
  getStage(node: NodeName): 'untouched' | 'working' | 'finished'
  /** True if no more than checks are left of the node's turn. */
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

/** The fresh crashes of an app, by what they say about the run. */
interface SortedCrashes {
  /** On agents that the run has worked on and that are back. These speak against the run. */
  readonly onFinished: readonly SeenTask[]
  /** On agents that the run has not touched. These show that the app crashes anyway. */
  readonly onUntouched: readonly SeenTask[]
  readonly unrelatedCount: number
}

/**
 * Returns the fields of the app's record as of this look, or undefined if it needs no record. The crashes of a version
 * that is newer than the plan are counted apart, in a trial, since the deployment may be to blame for them.
 */
export function followCrashesOfApp(record: CrashFields = {}, app: SeenApp, rules: CrashRules): CrashFields | undefined {
  const isNewer = isNewerThanPlan(app, rules)
  // A version that crashed before the run says nothing about the run.
  if (!isNewer && rules.plannedApps.get(app.service.name)?.hasCrashed) return undefined

  const { fresh, marks } = findFreshCrashes(record, app.tasks)
  const crashes = sortCrashes(fresh, app, rules)
  const unrelated = (record.unrelated ?? 0) + crashes.unrelatedCount

  if (!isNewer) {
    if (fresh.length === 0) return undefined
    return {
      ...marks,
      onFinished: (record.onFinished ?? 0) + crashes.onFinished.length,
      onUntouched: (record.onUntouched ?? 0) + crashes.onUntouched.length,
      unrelated,
    }
  }

  const { version = '' } = app.service
  const { trial: trialSoFar, ...closed } =
    record.trial?.version === version ? { trial: record.trial } : beginTrial(record, version)
  const trial = advanceTrial(trialSoFar, crashes, app, rules)
  if (fresh.length === 0 && !trial.runsWell && !record.trial) return undefined
  return { ...marks, ...closed, unrelated, trial }
}

/** True if the app was created or deployed after the plan was made. */
function isNewerThanPlan({ service: { name, version = '' } }: SeenApp, { plannedApps }: CrashRules): boolean {
  const planned = plannedApps.get(name)
  if (!planned) return true
  return planned.version !== undefined && planned.version !== version
}

/**
 * A version is named after the time of its deployment. For the plan's own version, this returns 0, so that all tasks
 * count.
 */
function getDeploymentSeconds(app: SeenApp, rules: CrashRules): number {
  if (!isNewerThanPlan(app, rules)) return 0
  return Date.parse(app.service.version ?? '') / 1000 || 0
}

function sortCrashes(fresh: readonly SeenTask[], app: SeenApp, rules: CrashRules): SortedCrashes {
  const planned = rules.plannedApps.get(app.service.name)
  const wasUnstable = !isNewerThanPlan(app, rules) && !planned?.isStable
  const deployedAt = getDeploymentSeconds(app, rules)
  const isOfThisVersion = ({ startedAt }: SeenTask): boolean => startedAt >= deployedAt

  const isCounted = (task: SeenTask): boolean => {
    if (rules.isFirstLook) return false
    // The tasks of an older version that crashed before the run are expected to crash again.
    return isOfThisVersion(task) || !planned?.hasCrashed
  }
  const isEvidence = (task: SeenTask): boolean => {
    if (wasUnstable || !isOfThisVersion(task)) return false
    return task.startedAt > app.excusedUntil
  }

  const counted = fresh.filter(isCounted)
  const evidence = counted.filter(isEvidence)
  const onUntouched = evidence.filter(task => isOnUntouchedAgent(task, rules))
  const onFinished = evidence.filter(task => !isOnUntouchedAgent(task, rules) && rules.isBack(task.node))
  return { onFinished, onUntouched, unrelatedCount: counted.length - onUntouched.length - onFinished.length }
}

const isOnUntouchedAgent = ({ node }: SeenTask, rules: CrashRules): boolean => rules.getStage(node) === 'untouched'

/**
 * Adds the fresh crashes to a new version's trial. The version runs well once a task has served long enough on an
 * untouched agent.
 */
function advanceTrial(trial: VersionTrial, crashes: SortedCrashes, app: SeenApp, rules: CrashRules): VersionTrial {
  const onFinished = trial.onFinished + crashes.onFinished.length
  const onUntouched = trial.onUntouched + crashes.onUntouched.length
  const lifeSeconds = Math.max(trial.lifeSeconds, ...crashes.onFinished.map(task => task.changedAt - task.startedAt))

  // After a crash, a task has proved the version as soon as it has clearly outlived those that crashed.
  const provingSeconds = onFinished > 0 ? Math.min(steadySeconds, 2 * lifeSeconds + 10) : steadySeconds
  const deployedAt = getDeploymentSeconds(app, rules)
  const witnesses = app.tasks.filter(
    task => task.isServing && task.startedAt >= deployedAt && isOnUntouchedAgent(task, rules),
  )
  const runsWell = trial.runsWell || witnesses.some(({ startedAt }) => app.now - startedAt >= provingSeconds)

  return { version: trial.version, onFinished, onUntouched, lifeSeconds, runsWell }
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
  /** The app's crashes on finished agents, of versions that have run well elsewhere. */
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
