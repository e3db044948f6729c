// What the simulated Marathon makes of tasks that end by themselves: it delays the app's next one, and keeps the last failure.
// Rules: mesosphere/marathon core/launchqueue/impl/RateLimiter.scala, NotifyRateLimiterStepImpl.scala, state/TaskFailure.scala.
import { type JsonObject, numberAt, objectAt, textAt } from './json.ts'
import type { App } from './marathon-app.ts'
import { forgetFailure, keepFailure, loadFailures, type Storage } from './marathon-store.ts'
import type { Task } from './mesos-model.ts'

const failureStates = /^TASK_(FAILED|ERROR|LOST|DROPPED|GONE|GONE_BY_OPERATOR|UNKNOWN)$/
const delayingStates = /^TASK_(FAILED|ERROR|DROPPED|GONE|FINISHED)$/

function backoffOf({ kind, definition }: App) {
  const ofPod = objectAt(objectAt(definition, 'scheduling'), 'backoff')
  const { backoff = 1, backoffFactor = 1.15, maxLaunchDelay = 300 } = ofPod
  if (kind === 'pod') return { first: Number(backoff), factor: Number(backoffFactor), most: Number(maxLaunchDelay) }
  return {
    first: numberAt(definition, 'backoffSeconds'),
    factor: numberAt(definition, 'backoffFactor'),
    most: numberAt(definition, 'maxLaunchDelaySeconds'),
  }
}

const now = (): number => Date.now() / 1000

export class MarathonFailures {
  readonly #session: Storage
  /** By app, in seconds. Only in memory: the next leader starts tasks at once. */
  readonly #delays = new Map<string, { configVersion: string; since: number; seconds: number }>()
  readonly #killedOnRequest = new Set<string>()
  readonly #last = new Map<string, JsonObject>()

  constructor(session: Storage) {
    this.#session = session
  }

  async load(): Promise<void> {
    for (const failure of await loadFailures(this.#session)) this.#last.set(textAt(failure, 'appId'), failure)
  }

  lastOf({ id }: App): JsonObject | undefined {
    return this.#last.get(id)
  }

  /** Negative once the delay is over; undefined without one. */
  secondsLeft(app: App): number | undefined {
    const delay = this.#delayOf(app)
    return delay && delay.since + delay.seconds - now()
  }

  async noteEnd(app: App, task: Task): Promise<void> {
    // An earlier leader has seen it.
    if (this.lastOf(app)?.taskId === task.id) return
    const { first, factor, most } = backoffOf(app)
    const before = this.#delayOf(app)
    const seconds = Math.min(most, before ? before.seconds * factor : first)
    if (delayingStates.test(task.state))
      this.#delays.set(app.id, { configVersion: app.configVersion, since: now(), seconds })
    // A drain ends the delay, and a request does not. Nothing else kills a task that is still wanted.
    if (task.state === 'TASK_KILLED' && !this.#killedOnRequest.delete(task.id)) this.resetDelay(app)
    if (app.kind === 'pod' || !failureStates.test(task.state)) return
    const failure = {
      appId: app.id,
      host: task.address,
      message: '',
      state: task.state,
      taskId: task.id,
      timestamp: new Date((task.endedAt ?? now()) * 1000).toISOString(),
      version: app.version,
      slaveId: task.agentId,
    }
    await keepFailure(this.#session, app.id, failure)
    this.#last.set(app.id, failure)
  }

  noteKillRequest(taskId: string): void {
    this.#killedOnRequest.add(taskId)
  }

  resetDelay({ id }: App): void {
    this.#delays.delete(id)
  }

  /** A task that starts does not end the delay: it begins again. */
  noteStart(app: App): void {
    const delay = this.#delayOf(app)
    if (delay) delay.since = now()
  }

  async forget(appId: string): Promise<void> {
    this.#delays.delete(appId)
    if (this.#last.delete(appId)) await forgetFailure(this.#session, appId)
  }

  /** A changed app begins without one, and so does one that was quiet for its longest delay. */
  #delayOf(app: App) {
    const delay = this.#delays.get(app.id)
    return delay?.configVersion === app.configVersion && now() <= delay.since + backoffOf(app).most ? delay : undefined
  }
}
