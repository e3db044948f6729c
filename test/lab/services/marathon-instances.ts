// The instances that the simulated Marathon has stored. It keeps their newest tasks, and kills all others of its framework.
// Rules: mesosphere/marathon core/task/update/impl/TaskStatusUpdateProcessorImpl.scala, core/instance/Instance.scala (isScheduled).
import { objectAt } from './json.ts'
import type { ClusterReport, FromFramework } from './lab-messages.ts'
import { OfferRound } from './marathon-offers.ts'
import { instanceIdOf, isResident, nextIncarnation } from './marathon-resident.ts'
import type { MarathonState } from './marathon-state.ts'
import { forgetInstance, keepInstance, loadInstances, type Storage } from './marathon-store.ts'
import { hasEnded, type Task } from './mesos-model.ts'

/** A `scheduled` task was asked for at that time, in seconds since 1970, and does not run yet. */
type Instance = { readonly taskId: string } & (
  | { readonly is: 'active' | 'ended' }
  | { readonly is: 'scheduled'; readonly at: number }
)

export class MarathonInstances {
  readonly #session: Storage
  readonly #state: MarathonState
  readonly #instances = new Map<string, Instance>()

  constructor(session: Storage, state: MarathonState) {
    this.#session = session
    this.#state = state
  }

  async load(): Promise<void> {
    const znodes = await loadInstances(this.#session)
    // Only instances with volumes are stored with a state here.
    await this.#state.residents.load(znodes.filter(znode => znode.state))
    for (const znode of znodes.filter(({ state }) => !state))
      for (const taskId of Object.keys(objectAt(znode, 'tasksMap'))) this.#set({ taskId, is: 'active' })
  }

  async reconcile(cluster: ClusterReport, send: (message: FromFramework) => void): Promise<void> {
    const { awaited, tasks, starting } = cluster
    const state = this.#state
    const knows = ({ id }: Task) => this.#instances.get(instanceIdOf(id))?.taskId === id || state.residents.knows(id)
    const alive = tasks.filter(task => !hasEnded(task))
    for (const task of alive) if (!knows(task)) send({ kind: 'kill', taskId: task.id })
    state.tasks = [...alive.filter(knows), ...state.tasks.filter(({ agentId }) => awaited.includes(agentId))]
    state.starting = starting
    // A real Marathon starts nothing anew before the master has told of a task's end, and it tells nothing of agents it waits for.
    if (awaited.length > 0) return
    for (const instance of this.#instances.values()) await this.#follow(instance, tasks)
    await this.#expungeUnwanted()
    const offers = new OfferRound(cluster)
    for (const message of await state.residents.reconcile(cluster, offers)) send(message)
    const messages: FromFramework[] = []
    const withoutVolumes = state.apps.filter(app => !isResident(app))
    await state.reconcile(offers, message => messages.push(message), withoutVolumes)
    const launched = new Set(starting.map(({ id }) => id))
    for (const message of messages) {
      if (message.kind !== 'launch') {
        send(message)
        continue
      }
      const taskId = await this.#schedule(message.taskId, launched)
      launched.add(taskId)
      send({ ...message, taskId })
    }
  }

  #set(instance: Instance): void {
    this.#instances.set(instanceIdOf(instance.taskId), instance)
  }

  async #follow(instance: Instance, tasks: readonly Task[]): Promise<void> {
    const { taskId, is } = instance
    // After a restore, an id is used a second time.
    const own = tasks.filter(({ id }) => id === taskId)
    const end = own.findLast(({ startingAt }) => instance.is !== 'scheduled' || startingAt >= instance.at)
    const app = this.#state.appOfTask(taskId)
    if (own.some(task => !hasEnded(task))) {
      if (app && is === 'scheduled') this.#state.failures.noteStart(app)
      this.#set({ taskId, is: 'active' })
    } else if (is === 'active' || (is === 'scheduled' && end)) {
      if (app && end) await this.#state.failures.noteEnd(app, end)
      this.#set({ taskId, is: 'ended' })
    }
  }

  /** The instances without a task of the app that this task belongs to, a scheduled one first. */
  #listIdle(taskId: string): readonly Instance[] {
    const app = this.#state.appOfTask(taskId)
    return [...this.#instances.values()]
      .filter(each => each.is !== 'active' && this.#state.appOfTask(each.taskId) === app)
      .filter(each => !this.#state.isReplaced(each.taskId))
      .toSorted((a, b) => Number(b.is === 'scheduled') - Number(a.is === 'scheduled'))
  }

  /** Should the task of such an instance turn up later, it is a stranger. */
  async #expungeUnwanted(): Promise<void> {
    for (const [id, instance] of this.#instances) {
      if (instance.is === 'active') continue
      const app = this.#state.appOfTask(instance.taskId)
      if (app && this.#listIdle(instance.taskId).slice(0, this.#state.countMissing(app)).includes(instance)) continue
      await forgetInstance(this.#session, id)
      this.#instances.delete(id)
    }
  }

  /** Returns the id to launch, once that is stored. `newTaskId` is used if no instance of the app is idle. */
  async #schedule(newTaskId: string, launched: ReadonlySet<string>): Promise<string> {
    const idle = this.#listIdle(newTaskId).find(({ taskId }) => !launched.has(taskId))
    if (idle?.is === 'scheduled') return idle.taskId
    const taskId = idle ? nextIncarnation(idle.taskId) : newTaskId
    const id = instanceIdOf(taskId)
    await keepInstance(this.#session, id, { instanceId: { idString: id }, tasksMap: { [taskId]: { taskId } } })
    this.#set({ taskId, is: 'scheduled', at: Date.now() / 1000 })
    return taskId
  }
}
