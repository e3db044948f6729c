// One task from its launch to its end, and what Mesos lists of it. Times are in seconds of the simulation.
import type { FakeTask } from '../../utils/fake-world.ts'
import type { Machine } from '../upgrades/machine.ts'
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import type { Traits } from './service.ts'

export const toEpochSeconds = (seconds: number): number => Date.now() / 1000 - nowInSeconds() + seconds

export class Task {
  state = 'TASK_STAGING'
  readonly launchedAt = nowInSeconds()
  runningSince: number | undefined
  servingSince: number | undefined
  endedAt: number | undefined
  isForgottenByLeader = false
  isForgottenByAgent = false
  readonly id: string
  readonly agent: Machine
  /** Of the same instance. */
  readonly predecessor: Task | undefined

  constructor(id: string, agent: Machine, predecessor: Task | undefined) {
    this.id = id
    this.agent = agent
    this.predecessor = predecessor
  }

  get isLive(): boolean {
    return this.endedAt === undefined
  }

  get serves(): boolean {
    return this.isLive && this.servingSince !== undefined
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
      health: hasPassed ? { healthy: true } : {},
      readiness: { check_status: { type: 'COMMAND', command: hasPassed ? { exit_code: 0 } : {} } },
    }[check ?? 'none']
    // Mesos keeps only the latest status of each state.
    const statuses = [
      ...status('TASK_STARTING', this.runningSince),
      ...status('TASK_RUNNING', this.servingSince ?? this.runningSince, result),
      ...status(this.state, this.endedAt),
    ]
    const knownTo: FakeTask['knownTo'] = !isKnownToLeader ? 'agent' : this.isForgottenByAgent ? 'master' : undefined
    const { id, state, agent } = this
    const fields = { ...(holds && { holds }), ...(knownTo && { knownTo }), hasHealthCheck: check === 'health' }
    const pod = hasPods && { pod: `pod-${id}`, name: id.replace(/__.*/, '') }
    return [{ id, ...pod, slave_id: agent.node.idOnDisk ?? '', state, statuses, ...fields }]
  }
}
