// One task from its launch to its end, and what Mesos lists of it. Times are in seconds of the simulation.
import type { FakeTask } from '../../utils/fake-world.ts'
import type { Machine } from '../upgrades/machine.ts'
import { after, nowInSeconds } from '../upgrades/virtual-time.ts'
import type { Traits } from './service.ts'

export const toEpochSeconds = (seconds: number): number => Date.now() / 1000 - nowInSeconds() + seconds

export class Task {
  state = 'TASK_STAGING'
  readonly launchedAt = nowInSeconds()
  runningSince: number | undefined
  servingSince: number | undefined
  /** When it was told to end, and stopped to serve. */
  killedAt: number | undefined
  endedAt: number | undefined
  /** By dcosctl's move or drain. */
  isEndedByRun = false
  isForgottenByLeader = false
  isForgottenByAgent = false
  readonly id: string
  readonly agent: Machine
  /** Of the same instance. */
  readonly predecessor: Task | undefined
  readonly #traits: Traits

  constructor(id: string, agent: Machine, predecessor: Task | undefined, traits: Traits) {
    this.#traits = traits
    this.id = id
    this.agent = agent
    this.predecessor = predecessor
  }

  get isLive(): boolean {
    return this.endedAt === undefined
  }

  get serves(): boolean {
    return this.isLive && this.servingSince !== undefined && this.killedAt === undefined
  }

  /** Neither Mesos nor Marathon checks it, so whoever only asks them takes it for serving as soon as it runs. */
  get seemsToServe(): boolean {
    const { check } = this.#traits
    return check === undefined || check === 'ready' ? this.state === 'TASK_RUNNING' : this.serves
  }

  kill(): void {
    const { graceSeconds } = this.#traits
    if (!this.isLive || this.killedAt !== undefined) return
    this.killedAt = nowInSeconds()
    if (graceSeconds && this.runningSince !== undefined) {
      this.state = 'TASK_KILLING'
      after(graceSeconds, () => this.end('TASK_KILLED'))
    } else this.end('TASK_KILLED')
  }

  end(state: string): void {
    if (!this.isLive) return
    this.state = state
    this.endedAt = nowInSeconds()
  }

  /** It ends if it has not yet, and nobody lists it. */
  vanish(): void {
    this.end('TASK_GONE')
    this.isForgottenByLeader = this.isForgottenByAgent = true
  }

  /** @param isRegistered whether the leader has heard from its agent */
  list({ holds, check, hasPods }: Traits, isRegistered: boolean): FakeTask[] {
    const isKnownToLeader = isRegistered && !this.isForgottenByLeader
    if (!isKnownToLeader && this.isForgottenByAgent) return []
    const status = (state: string, at: number | undefined, more = {}) =>
      at === undefined ? [] : [{ state, timestamp: toEpochSeconds(at), ...more }]
    const hasPassed = this.servingSince !== undefined
    const result = {
      none: {},
      http: {},
      ready: {},
      health: hasPassed ? { healthy: true } : {},
      readiness: { check_status: { type: 'COMMAND', command: hasPassed ? { exit_code: 0 } : {} } },
    }[check ?? 'none']
    const isCheckedByMesos = check === 'health' || check === 'readiness'
    // Mesos keeps only the latest status of each state.
    const statuses = [
      ...status('TASK_STARTING', this.runningSince),
      ...status('TASK_RUNNING', (isCheckedByMesos ? this.servingSince : undefined) ?? this.runningSince, result),
      ...status(this.state, this.state === 'TASK_KILLING' ? this.killedAt : this.endedAt),
    ]
    const knownTo: FakeTask['knownTo'] = !isKnownToLeader ? 'agent' : this.isForgottenByAgent ? 'master' : undefined
    const { id, state, agent } = this
    const fields = { ...(holds && { holds }), ...(knownTo && { knownTo }), hasHealthCheck: check === 'health' }
    const pod = hasPods && { pod: `pod-${id}`, name: id.replace(/__.*/, '') }
    return [{ id, ...pod, slave_id: agent.node.idOnDisk ?? '', state, statuses, ...fields }]
  }
}
