// The health results that the simulated Marathon keeps. They belong to an instance, so a replacement inherits them.
// Rules: mesosphere/marathon core/health/{Health,impl/HealthCheckActor}.scala; test/contract/marathon/health.test.ts.
import { type JsonObject, numberAt } from './json.ts'
import { type App, healthChecksOf, isRunByMesos, servesAt } from './marathon-app.ts'
import { instanceIdOf } from './marathon-resident.ts'
import { isHealthy, type Task } from './mesos-model.ts'

/** What one check has found of one instance. Times are in seconds since 1970. */
type Result = {
  /** The task that was checked last. */
  readonly taskId: string
  readonly consecutiveFailures: number
  readonly firstSuccess?: number
  readonly lastSuccess?: number
  readonly lastFailure?: number
}

/** One check of one instance. Only the checks that Marathon runs itself have turns. */
type Watch = { result?: Result | undefined; nextTurn?: number }

type InstanceHealth = {
  readonly version: string
  /** In the order of its app's checks. */
  readonly watches: Watch[]
  /** An instance with volumes outlives its version. The results of earlier ones stay as they were. */
  readonly earlier: readonly Result[]
}

/** A new leader knows no result, and has its first turn after so many seconds at most. */
const firstTurnSeconds = 5

const now = (): number => Date.now() / 1000
const toIso = (seconds: number): string => new Date(seconds * 1000).toISOString()
const isAlive = ({ consecutiveFailures }: Result): boolean => consecutiveFailures === 0

export class MarathonHealth {
  readonly #byInstance = new Map<string, InstanceHealth>()
  #leadsSince = Number.NEGATIVE_INFINITY

  noteElection(): void {
    this.#leadsSince = now()
  }

  /** Runs the checks that are due for an instance's last task, which may have ended. Returns whether to kill it. */
  check(app: App, task: Task, version: string): boolean {
    const { watches } = this.#follow(instanceIdOf(task.id), version)
    let mustDie = false

    for (const [index, check] of healthChecksOf(app).entries()) {
      const watch = watches[index] ?? {}
      watches[index] = watch
      if (isRunByMesos(check)) takeResultOfMesos(watch, task)
      else if (this.#takeTurn(watch, check, app, task)) mustDie = true
    }
    return mustDie
  }

  /** Forgets the instances of all other tasks. */
  keepOnly(taskIds: readonly string[]): void {
    const kept = new Set(taskIds.map(instanceIdOf))
    for (const id of this.#byInstance.keys()) if (!kept.has(id)) this.#byInstance.delete(id)
  }

  /** Whether this very task has passed all checks. A deployment waits for that. */
  hasPassed(app: App, { id }: Task): boolean {
    const watches = this.#byInstance.get(instanceIdOf(id))?.watches ?? []
    return healthChecksOf(app).every((_, index) => {
      const result = watches[index]?.result
      return result?.taskId === id && isAlive(result)
    })
  }

  /** Returns `healthCheckResults` of a task. */
  show(taskId: string): readonly JsonObject[] {
    const instanceId = instanceIdOf(taskId)
    return listResults(this.#byInstance.get(instanceId)).map(result => {
      const { consecutiveFailures, firstSuccess, lastSuccess, lastFailure } = result
      return {
        alive: isAlive(result),
        consecutiveFailures,
        instanceId: `instance [${instanceId}]`,
        ...(firstSuccess !== undefined && { firstSuccess: toIso(firstSuccess) }),
        ...(lastSuccess !== undefined && { lastSuccess: toIso(lastSuccess) }),
        ...(lastFailure !== undefined && { lastFailure: toIso(lastFailure) }),
      }
    })
  }

  #follow(instanceId: string, version: string): InstanceHealth {
    const before = this.#byInstance.get(instanceId)
    if (before?.version === version) return before

    const health = { version, watches: [], earlier: listResults(before) }
    this.#byInstance.set(instanceId, health)
    return health
  }

  /** Returns whether the task has failed too often. */
  #takeTurn(watch: Watch, check: JsonObject, app: App, task: Task): boolean {
    const interval = Math.max(1, numberAt(check, 'intervalSeconds'))
    // A real Marathon checks all instances of a version at once. A new instance gets the longest wait for that here.
    watch.nextTurn ??=
      task.runningAt < this.#leadsSince
        ? this.#leadsSince + Math.min(interval, firstTurnSeconds)
        : task.runningAt + interval
    if (now() < watch.nextTurn) return false

    const turn = watch.nextTurn + Math.floor((now() - watch.nextTurn) / interval) * interval
    watch.nextTurn = turn + interval
    if (task.endedAt !== undefined) watch.result = undefined
    if (task.state !== 'TASK_RUNNING' || turn <= task.runningAt) return false

    if (turn >= servesAt(app, task)) {
      watch.result = withSuccess(watch.result, task, turn)
      return false
    }

    // The success of an earlier task has ended the grace period for good.
    const { firstSuccess, consecutiveFailures = 0 } = watch.result ?? {}
    if (firstSuccess === undefined && turn < task.runningAt + numberAt(check, 'gracePeriodSeconds')) return false

    watch.result = { ...watch.result, taskId: task.id, lastFailure: turn, consecutiveFailures: consecutiveFailures + 1 }
    const maxFailures = numberAt(check, 'maxConsecutiveFailures')
    return maxFailures > 0 && consecutiveFailures >= maxFailures
  }
}

function listResults(health: InstanceHealth | undefined): readonly Result[] {
  if (!health) return []
  return [...health.earlier, ...health.watches.map(({ result }) => result).filter(each => each !== undefined)]
}

/** Mesos reports only changes, so `lastSuccess` stays at the task's first success. */
function takeResultOfMesos(watch: Watch, task: Task): void {
  if (!isHealthy(task) || watch.result?.taskId === task.id) return
  // Marathon hears of it after the task's start, however early the check has passed.
  watch.result = withSuccess(watch.result, task, Math.max(task.healthyAt ?? 0, task.runningAt + 0.002))
}

const withSuccess = (before: Result | undefined, { id }: Task, at: number): Result => ({
  ...before,
  taskId: id,
  consecutiveFailures: 0,
  firstSuccess: before?.firstSuccess ?? at,
  lastSuccess: at,
})
