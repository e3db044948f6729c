// The instances that a run must have seen serving, and so must miss. In doubt, it owes none.
import type { Machine } from '../upgrades/machine.ts'
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import { type Instance, type Service, serves } from './service.ts'
import type { Task } from './task.ts'
import { graceSeconds, type Turns } from './turns.ts'
import { ignoredGroup, type World } from './world.ts'

export const probationSeconds = 300

export const mustReturn = ({ traits }: Service): boolean =>
  traits.holds !== undefined || traits.policy === 'must-return'

export const counts = (service: Service): boolean =>
  service.traits.policy !== 'may-end' &&
  !service.name.startsWith(`${ignoredGroup}/`) &&
  (service.isApp || mustReturn(service))

export function followsCrash({ predecessor }: Task, withinSeconds: number): boolean {
  const hasCrashed = predecessor?.state === 'TASK_FAILED' || predecessor?.state === 'TASK_FINISHED'
  return hasCrashed && (predecessor.endedAt ?? 0) - (predecessor.runningSince ?? 0) < withinSeconds
}

export interface Lack {
  readonly service: Service
  readonly instance: Instance
  readonly since: number
  /** Where it has served since it was surely seen: dcosctl may know of any of these. */
  readonly agents: readonly Machine[]
}

export class Owed {
  readonly #seen = new Map<Instance, Task>()
  readonly #world: World
  readonly #turns: Turns

  constructor(world: World, turns: Turns) {
    this.#world = world
    this.#turns = turns
  }

  /** When dcosctl has just looked at the cluster. */
  look(): void {
    const since = nowInSeconds() - 2 * graceSeconds.agent
    for (const service of this.#world.services.filter(counts)) {
      const missing = new Set(this.#listLacksOf(service).map(({ instance }) => instance))
      for (const instance of service.instances) {
        const task = instance.tasks.at(-1)
        if (!task?.serves) {
          if (!missing.has(instance)) this.#seen.delete(instance)
          continue
        }
        const isNew = service.createdAt >= this.#turns.startedAt || followsCrash(task, probationSeconds + 30)
        const isOld = (task.servingSince ?? 0) + (isNew ? probationSeconds : 0) < since
        if (isOld && this.#world.isRegistered(task.agent)) this.#seen.set(instance, task)
      }
    }
  }

  /** Until they are seen serving again. */
  accept(instances: readonly Instance[]): void {
    for (const instance of instances) this.#seen.delete(instance)
  }

  listLacks(): readonly Lack[] {
    return this.#world.services.flatMap(service => this.#listLacksOf(service))
  }

  #listLacksOf(service: Service): readonly Lack[] {
    const lacks = service.instances.flatMap(instance => {
      const seen = this.#seen.get(instance)
      if (!seen || serves(instance)) return []
      const served = instance.tasks.slice(instance.tasks.indexOf(seen)).filter(task => task.servingSince !== undefined)
      if (served.some(task => this.#hasDoneItsJob(service, task))) return []
      const agents = served.map(({ agent }) => agent)
      return { service, instance, since: served.at(-1)?.endedAt ?? 0, agents }
    })
    if (service.traits.holds === 'volume') return lacks
    // Any other task can be its successor.
    const hasSpare = service.instances.some(instance => serves(instance) && !this.#seen.has(instance))
    return hasSpare ? [] : lacks
  }

  #hasDoneItsJob({ traits }: Service, { state, agent, servingSince = 0, endedAt = 0 }: Task): boolean {
    if (state !== 'TASK_FINISHED' || traits.holds !== 'reservation' || traits.policy === 'must-return') return false
    const turn = this.#turns.began.get(agent) ?? Number.POSITIVE_INFINITY
    return !(servingSince < turn - 2 * graceSeconds.agent && turn < endedAt)
  }
}
