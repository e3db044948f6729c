// The instances that the simulated Marathon has stored. It keeps their newest tasks, and kills all others of its framework.
// Rules: mesosphere/marathon core/task/update/impl/TaskStatusUpdateProcessorImpl.scala, core/instance/Instance.scala (isScheduled).
import { objectAt, textAt } from './json.ts'
import type { ClusterReport, FromFramework, Launch } from './lab-messages.ts'
import { launchOf } from './marathon-app.ts'
import { OfferRound } from './marathon-offers.ts'
import { instanceIdOf, isResident, nextIncarnation } from './marathon-resident.ts'
import type { MarathonState } from './marathon-state.ts'
import { forgetInstance, keepInstance, loadInstances, type Storage } from './marathon-store.ts'
import { hasEnded, type Task } from './mesos-model.ts'

/** A `scheduled` task was asked for at that time, in seconds since 1970, and does not run yet. */
type Instance = {
  readonly taskId: string
  /** The task before the next one, once it has ended. */
  readonly last?: Task | undefined
} & ({ readonly is: 'active' | 'ended' } | { readonly is: 'scheduled'; readonly at: number })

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
    for (const znode of znodes.filter(({ state }) => !state)) {
      for (const taskId of Object.keys(objectAt(znode, 'tasksMap'))) this.#set({ taskId, is: 'active' })
      this.#state.instanceVersions.set(textAt(znode.instanceId, 'idString'), textAt(znode, 'runSpecVersion'))
    }
  }

  async reconcile(cluster: ClusterReport, send: (message: FromFramework) => void): Promise<void> {
    const { awaited, tasks, starting } = cluster
    const state = this.#state
    const knows = ({ id }: Task) => this.#instances.get(instanceIdOf(id))?.taskId === id || state.residents.knows(id)
    const alive = tasks.filter(task => !hasEnded(task))
    for (const task of alive) if (!knows(task)) send({ kind: 'kill', taskId: task.id })
    state.tasks = [...alive.filter(knows), ...state.tasks.filter(({ agentId }) => awaited.includes(agentId))]
    state.starting = starting
    state.attributes = cluster.attributes
    // A real Marathon starts nothing anew before the master has told of a task's end, and it tells nothing of agents it waits for.
    if (awaited.length > 0) return
    for (const instance of this.#instances.values()) await this.#follow(instance, tasks)
    await this.#expungeUnwanted()
    state.ended = this.#listLastTasks(starting)

    const offers = new OfferRound(cluster)
    for (const message of await state.residents.reconcile(cluster, offers)) send(message)
    const messages: FromFramework[] = []
    const withoutVolumes = state.apps.filter(app => !isResident(app))
    await state.reconcile(offers, message => messages.push(message), withoutVolumes)
    for (const message of messages) {
      if (message.kind === 'launch') await this.#launch(message, cluster, send)
      else send(message)
    }
  }

  /** The task is staging from now on. */
  async #launch(wanted: Launch, { offers }: ClusterReport, send: (message: FromFramework) => void): Promise<void> {
    const state = this.#state
    const { agentId } = wanted
    const id = await this.#schedule(wanted.taskId, new Set(state.starting.map(task => task.id)))
    const app = state.appOfTask(id)
    if (!app) return

    const host = offers.find(offer => offer.agentId === agentId)?.host ?? ''
    state.starting = [...state.starting, { id, agentId, host }]
    state.ended = this.#listLastTasks(state.starting)
    send(launchOf(app, agentId, id))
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
      this.#set({ taskId, is: 'ended', last: end })
    }
  }

  /** Returns the ended tasks of the instances whose next task is not on its way yet. */
  #listLastTasks(starting: ClusterReport['starting']): readonly Task[] {
    const waiting = [...this.#instances.values()].filter(({ taskId }) => !starting.some(({ id }) => id === taskId))
    return waiting.map(({ last }) => last).filter(task => task !== undefined)
  }

  /** The instances without a task of the app that this task belongs to, a scheduled one first. */
  #listIdle(taskId: string): readonly Instance[] {
    const app = this.#state.appOfTask(taskId)
    return [...this.#instances.values()]
      .filter(each => each.is !== 'active' && this.#state.appOfTask(each.taskId) === app)
      .filter(each => !this.#state.isReplaced(each.taskId) && !this.#state.isGivenUp(each.taskId))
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
      this.#state.instanceVersions.delete(id)
    }
  }

  /** Returns the id to launch, once that is stored. `newTaskId` is used if no instance of the app is idle. */
  async #schedule(newTaskId: string, launched: ReadonlySet<string>): Promise<string> {
    const idle = this.#listIdle(newTaskId).find(({ taskId }) => !launched.has(taskId))
    if (idle?.is === 'scheduled') return idle.taskId
    const taskId = idle ? nextIncarnation(idle.taskId) : newTaskId
    const id = instanceIdOf(taskId)
    const runSpecVersion = this.#chooseVersion(taskId)
    this.#state.instanceVersions.set(id, runSpecVersion)
    await keepInstance(this.#session, id, {
      instanceId: { idString: id },
      tasksMap: { [taskId]: { taskId } },
      runSpecVersion,
    })
    this.#set({ taskId, is: 'scheduled', at: Date.now() / 1000, last: idle?.last })
    return taskId
  }

  /** An instance keeps its version while its app is only scaled. */
  #chooseVersion(taskId: string): string {
    const app = this.#state.appOfTask(taskId)
    if (!app) return ''
    const before = this.#state.instanceVersions.get(instanceIdOf(taskId)) ?? ''
    return before >= app.configVersion ? before : app.version
  }
}
