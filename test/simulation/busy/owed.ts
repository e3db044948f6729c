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

export const hasCrashed = ({ state, runningSince = 0, endedAt = 0 }: Task, withinSeconds: number): boolean =>
  (state === 'TASK_FAILED' || state === 'TASK_FINISHED') && endedAt - runningSince < withinSeconds

export interface Lack {
  readonly service: Service
  readonly instance: Instance
  readonly since: number
  /** Where it has served since it was surely seen: dcosctl may know of any of these. */
  readonly agents: readonly Machine[]
}

export class Owed {
  readonly #seen = new Map<Instance, Task>()
  /** Tasks of a framework don't say whom they replace, so a lack may be blamed on the agent of another one. */
  readonly #blamed = new Map<Instance, readonly Machine[]>()
  readonly #waivers = new Map<Service, { readonly instances: Set<Instance>; readonly count: number }>()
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
      const missing = new Map(this.#listLacksOf(service).map(({ instance, agents }) => [instance, agents]))
      for (const instance of service.instances) {
        this.#blamed.set(instance, missing.get(instance) ?? [])
        const task = instance.tasks.at(-1)
        if (!task?.serves) {
          if (!missing.has(instance)) this.#seen.delete(instance)
          continue
        }
        const isNew = !this.#seen.has(instance) && this.#mayBeOnProbation(service, instance)
        const isOld = (task.servingSince ?? 0) + (isNew ? probationSeconds : 0) < since
        if (isOld && this.#world.isRegistered(task.agent)) this.#seen.set(instance, task)
      }
    }
  }

  /** An override accepts `count` of them, until they are seen serving again. */
  accept(service: Service, missing: readonly Instance[], count: number): void {
    const waiver = this.#waivers.get(service) ?? { instances: new Set(), count: 0 }
    if (count >= missing.length) for (const instance of missing) this.#seen.delete(instance)
    else
      this.#waivers.set(service, { instances: new Set([...waiver.instances, ...missing]), count: waiver.count + count })
  }

  /** Without as many as an override may have meant. */
  withoutWaived(lacks: readonly Lack[]): readonly Lack[] {
    return [...Map.groupBy(lacks, ({ service }) => service)].flatMap(([service, own]) => {
      const { instances, count = 0 } = this.#waivers.get(service) ?? {}
      const waived = own.filter(({ instance }) => instances?.has(instance)).slice(0, count)
      return own.filter(lack => !waived.includes(lack))
    })
  }

  /** It has served for so long that dcosctl must know. */
  isSeen(instance: Instance): boolean {
    return this.#seen.has(instance)
  }

  listLacks(): readonly Lack[] {
    return this.#world.services.flatMap(service => this.#listLacksOf(service))
  }

  /** Of an app's last failure that Mesos no longer lists, nobody knows how long the task had lived. */
  #mayBeOnProbation(service: Service, instance: Instance): boolean {
    const hasVolume = service.traits.holds === 'volume'
    const isObscure = ({ state }: Task) => service.isApp && !hasVolume && /FAILED|LOST/.test(state)
    return (
      service.createdAt >= this.#turns.startedAt ||
      (hasVolume ? instance : service).tasks.some(
        task => hasCrashed(task, probationSeconds + 30) || (isObscure(task) && task.isForgottenByLeader),
      )
    )
  }

  #listLacksOf(service: Service): readonly Lack[] {
    const isAnonymous = !service.isApp && service.traits.holds !== 'volume'
    const replaced = (isAnonymous ? service.instances.filter(serves) : [])
      .flatMap(instance => this.#seen.get(instance) ?? [])
      .filter(({ isLive }) => !isLive)
    const lacks = service.instances.flatMap(instance => {
      const seen = this.#seen.get(instance)
      if (!seen || serves(instance)) return []
      const served = instance.tasks.slice(instance.tasks.indexOf(seen)).filter(task => task.servingSince !== undefined)
      // A successor that exits with 0 before it is ready looks like any short job.
      if (instance.tasks.slice(instance.tasks.indexOf(seen)).some(task => this.#hasDoneItsJob(service, task))) return []
      const agents = [...(this.#blamed.get(instance) ?? []), ...[...replaced, ...served].map(({ agent }) => agent)]
      return { service, instance, since: served.at(-1)?.endedAt ?? 0, agents }
    })
    // Any other task can be its successor; with a volume, any on the same agent.
    const spares = service.instances.filter(instance => serves(instance) && !this.#seen.has(instance))
    const isBeside = (spare: Instance, { instance }: Lack) => spare.tasks.at(-1)?.agent === instance.tasks.at(-1)?.agent
    return lacks.filter(lack => !spares.some(spare => service.traits.holds !== 'volume' || isBeside(spare, lack)))
  }

  #hasDoneItsJob({ traits }: Service, { state, agent, endedAt = 0, servingSince = endedAt }: Task): boolean {
    if (state !== 'TASK_FINISHED' || traits.holds !== 'reservation' || traits.policy === 'must-return') return false
    const turn = this.#turns.began.get(agent) ?? Number.POSITIVE_INFINITY
    return !(servingSince < turn - 2 * graceSeconds.agent && turn < endedAt)
  }
}
