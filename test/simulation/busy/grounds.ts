// For which apps and frameworks a run may pause. In doubt, it has seen all that has served.
import type { Machine } from '../upgrades/machine.ts'
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import { counts, hasCrashed, mustReturn, probationSeconds } from './owed.ts'
import type { Instance, Service } from './service.ts'
import type { Task } from './task.ts'
import { graceSeconds, type Turns } from './turns.ts'
import { ignoredGroup, type World } from './world.ts'

/** Well below each time limit. */
const lastingSeconds = 60
/** A pause may name what was so at the last poll. */
export const pollSeconds = 45

const listGroups = (service: Service): readonly (readonly [Instance | Service, readonly Instance[]])[] =>
  service.traits.holds === 'volume'
    ? service.instances.map(instance => [instance, [instance]])
    : [[service, service.instances]]

export class Grounds {
  /** So many have served together, of those that can stand in for each other: one with a volume, or all of a service. */
  readonly #peaks = new Map<Instance | Service, number>()
  /** The latest time in which it has lacked tasks. */
  readonly #lacks = new Map<Service, { readonly since: number; readonly until: number }>()
  /** The last time at which it could hold the run. */
  readonly #heldAt = new Map<Service, number>()
  readonly #world: World
  readonly #turns: Turns

  constructor(world: World, turns: Turns) {
    this.#world = world
    this.#turns = turns
    this.update()
  }

  update(): void {
    const now = nowInSeconds()
    for (const service of this.#world.services) {
      if (this.#holdsStart(service) || this.#holdsDrain(service) || this.#holdsRestart(service))
        this.#heldAt.set(service, now)
      if (!counts(service)) continue
      const lacking = listGroups(service).filter(([key, instances]) => this.#isLacking(service, key, instances))
      if (lacking.length === 0) continue
      const last = this.#lacks.get(service)
      const since = last && now - last.until <= pollSeconds ? last.since : now
      this.#lacks.set(service, { since, until: now })
      if (now - since >= lastingSeconds && (mustReturn(service) || !this.#turns.hasMastersLeft))
        this.#heldAt.set(service, now)
    }
  }

  /** After an override, `count` of them are missed again only once they have served. */
  accept(service: Service, missing: readonly Instance[], count: number): void {
    if (service.traits.holds !== 'volume') {
      const peak = Math.min(service.wanted, this.#peaks.get(service) ?? 0)
      this.#peaks.set(service, Math.max(service.instances.length - missing.length, peak - count))
    } else if (count >= missing.length) for (const instance of missing) this.#peaks.delete(instance)
  }

  /** Whether a pause may name it beside its cause. */
  mayName(service: Service, since: number): boolean {
    return (this.#lacks.get(service)?.until ?? 0) >= since || this.mayPauseFor(service, since)
  }

  mayPauseFor(service: Service, since: number): boolean {
    return (
      (this.#heldAt.get(service) ?? 0) >= since ||
      service.tasks.some(task => this.#isLost(task) || this.#hasFinishedInDoubt(service, task)) ||
      this.#hasVanished(service) ||
      this.#hasBegunToCrash(service)
    )
  }

  /** Also raises its peak. */
  #isLacking(service: Service, key: Instance | Service, instances: readonly Instance[]): boolean {
    const hasVolume = service.traits.holds === 'volume'
    const tasks = instances.flatMap(({ tasks }) => tasks.slice(-1))
    const wanted = hasVolume ? 1 : service.wanted
    const counted = tasks.filter(task => task.serves && !this.#isOnProbation(service, task))
    const peak = Math.max(this.#peaks.get(key) ?? 0, Math.min(wanted, counted.length))
    this.#peaks.set(key, peak)
    const serving = tasks.filter(task => task.serves && this.#world.isRegistered(task.agent) && task.agent.isUp)
    const home = tasks[0]?.agent
    const hasDied = [...this.#world.ailments].some(({ machine }) => machine === home && !this.#world.isRegistered(home))
    const isExcused = hasVolume && !this.#turns.drains && home?.isDrained && !hasDied
    return !isExcused && serving.length < Math.min(peak, wanted)
  }

  #isOnProbation(service: Service, task: Task): boolean {
    const hasServedLong = (each: Task) =>
      (each.endedAt ?? nowInSeconds()) - (each.runningSince ?? nowInSeconds()) >= probationSeconds - 10
    if (service.createdAt > this.#turns.startedAt + pollSeconds && !service.tasks.some(hasServedLong)) return true
    const followsCrash = task.predecessor !== undefined && hasCrashed(task.predecessor, probationSeconds - 30)
    return service.isApp && followsCrash && !hasServedLong(task)
  }

  #holdsStart({ isDeployed }: Service): boolean {
    return isDeployed !== undefined && this.#turns.began.size === 0
  }

  /** It would lose more than it can spare, and can't move; or it is a framework that the plan could not name. */
  #holdsDrain(service: Service): boolean {
    const { tasks, traits, isApp, wanted, name, servingCount } = service
    const { drains, planned, startedAt, named, command } = this.#turns
    if (!drains || named.has(name)) return false
    const isPlanned = ({ agent }: Task) => planned.includes(agent)
    const ranAtPlan = ({ launchedAt, endedAt = Number.POSITIVE_INFINITY }: Task) =>
      launchedAt < startedAt && endedAt > startedAt + pollSeconds
    const threatened = tasks.filter(task => task.isLive && isPlanned(task))
    if (threatened.length === 0) return false
    // Only `node maintain` is typed with the bare acceptances.
    const isCovered = command.verb === 'maintain' || named.has('task-loss')
    if (!isApp && !(isCovered && tasks.some(task => isPlanned(task) && ranAtPlan(task)))) return true
    const groups = command.verb === 'drain' ? [threatened] : [...Map.groupBy(threatened, ({ agent }) => agent).values()]
    const mostLost = Math.max(...groups.map(({ length }) => length))
    if (traits.holds === 'volume' && traits.policy !== 'may-end')
      return wanted === 1 || mostLost + wanted - servingCount > 1
    if (!isApp) return false
    const steadyCount = tasks.filter(task => task.serves && !this.#mayNotCount(service, task)).length
    const { agents } = this.#world.cluster
    const isOpen = (agent: Machine) =>
      agent.isUp &&
      !(this.#world.drainChanges.has(agent) && agent.isDrained) &&
      !(command.verb === 'drain' && (agent.isDrained || planned.includes(agent)))
    return steadyCount <= 1 || agents.filter(isOpen).length < (command.verb === 'drain' ? 1 : 2)
  }

  #mayNotCount(service: Service, task: Task): boolean {
    const isYoung = nowInSeconds() - (task.servingSince ?? 0) < probationSeconds + pollSeconds
    return isYoung && service.tasks.some(each => each.state === 'TASK_FAILED' || each.state === 'TASK_LOST')
  }

  /** Crashes that began during the run. */
  #hasBegunToCrash({ isApp, tasks }: Service): boolean {
    const { began } = this.#turns
    return (
      isApp &&
      tasks.filter(task => hasCrashed(task, probationSeconds) && began.has(task.agent)).length >= 3 &&
      !tasks.some(
        task =>
          hasCrashed(task, probationSeconds - 30) &&
          !task.isForgottenByLeader &&
          (task.endedAt ?? 0) < this.#turns.startedAt,
      )
    )
  }

  /** An agent that restarts would drop a task that is staging. */
  #holdsRestart({ tasks }: Service): boolean {
    const { drains, planned } = this.#turns
    return !drains && tasks.some(({ state, agent }) => state === 'TASK_STAGING' && planned.includes(agent))
  }

  #isLost({ state, runningSince, endedAt = 0 }: Task): boolean {
    return state === 'TASK_LOST' && runningSince !== undefined && endedAt >= this.#turns.startedAt
  }

  /**
   * A reserved job that its agent's turn may have ended, or of whose end nobody knows any more. Nor can a run tell the
   * successor of one that it has not ended itself from a service's side job, once that has finished.
   */
  #hasFinishedInDoubt({ traits }: Service, task: Task): boolean {
    if (task.state !== 'TASK_FINISHED' || !traits.hasJobs || !traits.holds) return false
    const turn = this.#turns.began.get(task.agent) ?? Number.NaN
    const { predecessor } = task
    if (predecessor && !((this.#turns.began.get(predecessor.agent) ?? Number.NaN) <= (predecessor.endedAt ?? 0)))
      return true
    return task.isForgottenByAgent || (task.launchedAt < turn && (task.endedAt ?? 0) > turn - graceSeconds.agent)
  }

  /** With a change of Marathon's version, or with most other apps. */
  #hasVanished(service: Service): boolean {
    const { deletedAt = 0 } = service
    const turns = this.#turns
    if (deletedAt < turns.startedAt || service.name.startsWith(`${ignoredGroup}/`)) return false
    const isMigrated = this.#world.marathon.versionChanges.some(change => turns.areTogether(change, deletedAt))
    if (isMigrated && !turns.hasMastersLeft) return true
    const apps = this.#world.services.filter(other => other.isApp && counts(other))
    const gone = apps.filter(({ deletedAt: at = 0 }) => at >= turns.startedAt && turns.areTogether(at, deletedAt))
    const kept = apps.filter(other => other.deletedAt === undefined && other.createdAt < turns.startedAt)
    return gone.length >= 2 && gone.length > kept.length
  }
}
