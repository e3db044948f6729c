// An app of Marathon or a framework: it keeps its instances running as well as it can.
import type { Machine } from '../upgrades/machine.ts'
import type { Random } from '../upgrades/random.ts'
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import { Task } from './task.ts'

export interface Traits {
  /** That of an app begins with a slash. */
  readonly name: string
  readonly holds?: 'volume' | 'reservation'
  /** Its volume is that of its executor. */
  readonly hasPods?: boolean
  /** It fills the first offer, as Marathon does. */
  readonly packs?: boolean
  /** In the cluster file. */
  readonly policy?: 'must-return' | 'may-end'
  /**
   * Mesos runs `health` and `readiness`, and Marathon `http`. A task answers `ready` to whoever asks, which Marathon does
   * only in a deployment.
   */
  readonly check?: 'health' | 'readiness' | 'http' | 'ready'
  /** A task that is told to end takes so long. */
  readonly graceSeconds?: number
  /** From running to serving, also without a check. */
  readonly startSeconds?: number
  readonly minimumHealthCapacity?: number
  /** Its instances end for good when their tasks finish. */
  readonly hasJobs?: boolean
}

export interface Instance {
  readonly number: number
  /** The latest is the last. */
  readonly tasks: Task[]
  /** What becomes of its next tasks. */
  fate?: 'stays away' | 'stays staging' | 'never serves' | undefined
  /** Each task ends by itself after so long. */
  lifeSeconds?: number
  backoffSeconds: number
  /** Of Marathon's own check. It outlives the task, unless a check falls into the time without one. */
  health?: { readonly alive: boolean; readonly lastSuccess: number } | undefined
}

const maxBackoffSeconds = 300
const httpCheckSeconds = 30

export const serves = ({ tasks }: Instance): boolean => tasks.at(-1)?.serves === true

export class Service {
  instances: Instance[] = []
  /** A deployment has one instance more for a while. */
  wanted = 0
  /** Of all instances, also of those that are gone. */
  readonly tasks: Task[] = []
  readonly createdAt = nowInSeconds()
  /** The time of its version. */
  deployedAt = nowInSeconds()
  deletedAt: number | undefined
  hasScheduler = true
  /** Its tasks die soon after they start there. */
  readonly crashesOn = new Set<Machine>()
  /** Marathon lists a deployment until this holds. */
  isDeployed: (() => boolean) | undefined
  readonly traits: Traits
  readonly #random: Random
  #instanceCount = 0
  #checkedAt = 0

  constructor(traits: Traits, random: Random) {
    this.traits = traits
    this.#random = random
  }

  get name(): string {
    return this.traits.name
  }

  get isApp(): boolean {
    return this.name.startsWith('/')
  }

  get servingCount(): number {
    return this.instances.filter(serves).length
  }

  add(more: Partial<Instance> = {}): Instance {
    const instance = { number: ++this.#instanceCount, tasks: [], backoffSeconds: 1, ...more }
    this.instances.push(instance)
    return instance
  }

  remove(instance: Instance): void {
    instance.tasks.at(-1)?.kill()
    this.instances = this.instances.filter(other => other !== instance)
  }

  /** Marathon's own check, which goes through all instances at once. */
  runHttpChecks(): void {
    const now = nowInSeconds()
    if (this.traits.check !== 'http' || now - this.#checkedAt < httpCheckSeconds) return
    this.#checkedAt = now
    for (const instance of this.instances) {
      const task = instance.tasks.at(-1)
      if (!task?.isLive) instance.health = undefined
      else if (task.serves) instance.health = { alive: true, lastSuccess: now }
      else if (task.state === 'TASK_RUNNING' && instance.health) instance.health = { ...instance.health, alive: false }
    }
  }

  /** Marathon first kills what does not serve, and then the youngest. */
  scale(wanted: number, more: Partial<Instance> = {}): void {
    this.wanted = wanted
    const ranked = this.instances.toSorted((a, b) => Number(serves(b)) - Number(serves(a)))
    for (const instance of ranked.slice(wanted)) this.remove(instance)
    while (this.instances.length < wanted) this.add(more)
  }

  delete(): void {
    this.scale(0)
    this.deletedAt ??= nowInSeconds()
  }

  /** For the trace. */
  get summary(): string {
    const describe = ({ tasks, number }: Instance) => {
      const task = tasks.at(-1)
      return task
        ? `${number}.${tasks.length} ${task.serves ? 'serves' : task.state} on ${task.agent.name}`
        : `${number} waits`
    }
    return `${this.name} wants ${this.wanted}: ${this.instances.map(describe).join(', ')}`
  }

  /** @param offers the agents on which it can launch a task now */
  step(offers: readonly Machine[], fits: (agent: Machine) => boolean): void {
    for (const instance of this.instances) {
      const task = instance.tasks.at(-1)
      if (task?.isLive) this.#advance(instance, task)
      else if (this.hasScheduler && instance.fate !== 'stays away') this.#launch(instance, task, offers.filter(fits))
    }
    if (this.isDeployed?.()) this.isDeployed = undefined
  }

  #advance(instance: Instance, task: Task): void {
    const now = nowInSeconds()
    // An agent that restarts drops what it has not handed to an executor.
    if (!task.agent.isUp && task.runningSince === undefined) task.end('TASK_LOST')
    if (!task.agent.isUp || task.state === 'TASK_KILLING') return
    if (task.runningSince === undefined && instance.fate === 'stays staging') return
    task.state = 'TASK_RUNNING'
    task.runningSince ??= now
    const age = now - task.runningSince
    const isBroken = instance.fate === 'never serves' && this.traits.check !== undefined
    if (!isBroken && age >= (this.traits.startSeconds ?? 0)) task.servingSince ??= now
    const isDoomed = this.crashesOn.has(task.agent) && age < 200
    if (age < (instance.lifeSeconds ?? (isDoomed ? (this.traits.startSeconds ?? 0) + 15 : Number.POSITIVE_INFINITY)))
      return
    task.end(this.traits.hasJobs && (this.traits.holds || this.#random.chance(0.7)) ? 'TASK_FINISHED' : 'TASK_FAILED')
    instance.backoffSeconds = Math.min(maxBackoffSeconds, instance.backoffSeconds * 1.15)
    if (!this.traits.hasJobs) return
    this.remove(instance)
    this.wanted--
  }

  /** A volume binds its instance to an agent. */
  #launch(instance: Instance, last: Task | undefined, offers: readonly Machine[]): void {
    if (last && nowInSeconds() < (last.endedAt ?? 0) + instance.backoffSeconds) return
    const free = offers.filter(agent => !this.instances.some(({ tasks }) => tasks.at(-1)?.agent === agent))
    const bound = last ? offers.filter(agent => agent === last.agent) : free
    const filled = offers.filter(agent => this.traits.packs && agent === this.tasks.at(-1)?.agent)
    const usual = filled.length > 0 ? filled : free.length > 0 && !this.traits.packs ? free : offers
    const agent = this.#random.pick(this.traits.holds === 'volume' && (last || !this.traits.packs) ? bound : usual)
    if (!agent) return
    const uuid = (number: number) => `${String(number).padStart(8, '0')}-0000-1000-8000-000000000000`
    const id = this.isApp
      ? `${this.name.slice(1).replaceAll('/', '_')}.instance-${uuid(instance.number)}._app.${instance.tasks.length + 1}`
      : `${this.name}-${instance.number}__${uuid(this.tasks.length)}`
    const task = new Task(id, agent, last, this.traits)
    instance.tasks.push(task)
    this.tasks.push(task)
  }
}
