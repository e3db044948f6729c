// For which apps and frameworks a run may pause. In doubt, it has seen all that has served.
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import { counts, followsCrash, mustReturn, probationSeconds } from './owed.ts'
import type { Instance, Service } from './service.ts'
import type { Task } from './task.ts'
import { graceSeconds, type Turns } from './turns.ts'
import { ignoredGroup, type World } from './world.ts'

/** Well below each time limit. */
const lastingSeconds = 60
/** A pause may name what was so at the last poll. */
const ageSeconds = 45

/** Instances that can stand in for each other: one with a volume, or all of a service. */
interface Group {
  /** So many have served together. */
  peak: number
  lacksSince?: number
  lackedAt?: number
}

export class Grounds {
  readonly #groups = new Map<Instance | Service, Group>()
  /** The last time at which something else than a lack could hold a run. */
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
      for (const [group, instances] of this.#listGroups(service)) {
        const tasks = instances.flatMap(({ tasks }) => tasks.slice(-1))
        const wanted = service.traits.holds === 'volume' ? 1 : service.wanted
        const counted = tasks.filter(task => task.serves && !this.#isOnProbation(service, task))
        group.peak = Math.max(group.peak, Math.min(wanted, counted.length))
        const serving = tasks.filter(task => task.serves && this.#world.isRegistered(task.agent) && task.agent.isUp)
        const isExcused = service.traits.holds === 'volume' && !this.#turns.drains && tasks[0]?.agent.isDrained
        if (isExcused || serving.length >= Math.min(group.peak, wanted)) continue
        if (now - (group.lackedAt ?? 0) > ageSeconds) group.lacksSince = now
        group.lackedAt = now
      }
    }
  }

  /** After an override, what lacks now is missed again only once it has served. */
  accept(service: Service, missing: readonly Instance[]): void {
    for (const [group, instances] of this.#listGroups(service))
      group.peak = Math.min(group.peak, instances.filter(instance => !missing.includes(instance)).length)
  }

  /** Whether a pause may name it beside its cause. */
  mayName(service: Service): boolean {
    return this.#listLacks(service).length > 0 || this.mayPauseFor(service)
  }

  mayPauseFor(service: Service): boolean {
    const hasLasted = this.#listLacks(service).some(
      ({ lacksSince = 0 }) => nowInSeconds() - lacksSince >= lastingSeconds,
    )
    return (
      (hasLasted && (mustReturn(service) || !this.#turns.hasMastersLeft)) ||
      nowInSeconds() - (this.#heldAt.get(service) ?? 0) <= ageSeconds ||
      service.tasks.some(task => this.#isLost(task) || (counts(service) && this.#hasFinishedInTurn(service, task))) ||
      this.#hasVanished(service)
    )
  }

  #listLacks(service: Service): readonly Group[] {
    const groups = this.#listGroups(service).map(([group]) => group)
    return groups.filter(({ lackedAt = 0 }) => nowInSeconds() - lackedAt <= ageSeconds)
  }

  #listGroups(service: Service): readonly (readonly [Group, readonly Instance[]])[] {
    const groupOf = (key: Instance | Service): Group => {
      const group = this.#groups.get(key) ?? { peak: 0 }
      this.#groups.set(key, group)
      return group
    }
    if (service.traits.holds === 'volume') return service.instances.map(instance => [groupOf(instance), [instance]])
    return [[groupOf(service), service.instances]]
  }

  #isOnProbation(service: Service, task: Task): boolean {
    const hasServedLong = (each: Task) =>
      (each.endedAt ?? nowInSeconds()) - (each.runningSince ?? nowInSeconds()) >= probationSeconds - 10
    if (service.createdAt > this.#turns.startedAt + ageSeconds && !service.tasks.some(hasServedLong)) return true
    return service.isApp && followsCrash(task, probationSeconds - 30) && !hasServedLong(task)
  }

  #holdsStart({ isDeployed }: Service): boolean {
    return isDeployed !== undefined && this.#turns.began.size === 0
  }

  /** It would lose its last healthy instance or its capacity, or it is a framework that the plan could not name. */
  #holdsDrain({ tasks, traits, isApp, wanted }: Service): boolean {
    const { drains, planned, startedAt } = this.#turns
    if (!drains) return false
    const isPlanned = ({ agent }: Task) => planned.includes(agent)
    const ranAtPlan = ({ launchedAt, endedAt = Number.POSITIVE_INFINITY }: Task) =>
      launchedAt < startedAt && endedAt > startedAt + ageSeconds
    const threatened = tasks.filter(task => task.isLive && isPlanned(task))
    if (!isApp) return threatened.length > 0 && !tasks.some(task => isPlanned(task) && ranAtPlan(task))
    const { minimumHealthCapacity: share = 1 } = traits
    const serving = tasks.filter(task => task.serves).length
    const needed = Math.max(1, share < 1 ? Math.ceil(share * wanted) : 0)
    // Marathon's counts don't say which instances are the healthy ones.
    return threatened.some(({ agent }) => serving - threatened.filter(task => task.agent === agent).length < needed)
  }

  /** An agent that restarts would drop a task that is staging. */
  #holdsRestart({ tasks }: Service): boolean {
    const { drains, planned } = this.#turns
    return !drains && tasks.some(({ state, agent }) => state === 'TASK_STAGING' && planned.includes(agent))
  }

  #isLost({ state, runningSince, endedAt = 0 }: Task): boolean {
    return state === 'TASK_LOST' && runningSince !== undefined && endedAt >= this.#turns.startedAt
  }

  #hasFinishedInTurn({ traits }: Service, { state, agent, launchedAt, endedAt = 0 }: Task): boolean {
    const turn = this.#turns.began.get(agent) ?? Number.NaN
    return state === 'TASK_FINISHED' && !!traits.hasJobs && launchedAt < turn && endedAt > turn - graceSeconds.agent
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
