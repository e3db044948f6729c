// The instances that the simulated Marathon has stored. It keeps their tasks, and kills all others of its framework.
// Rules: mesosphere/marathon core/task/update/impl/TaskStatusUpdateProcessorImpl.scala.
import type { FromFramework } from './lab-messages.ts'
import { forgetInstance, keepInstance, loadInstanceIds, type Storage } from './marathon-store.ts'
import type { Task } from './mesos-model.ts'

/** A task's id is that of its instance, then its container and incarnation. */
const instanceIdOf = (taskId: string): string => taskId.replace(/\._app\.\d+$/, '')

export class MarathonInstances {
  readonly #session: Storage
  readonly #stored: Set<string>
  /** The ids of tasks that were asked for and don't run yet, by the tasks' name. */
  readonly #scheduled = new Map<string, string>()

  private constructor(session: Storage, stored: readonly string[]) {
    this.#session = session
    this.#stored = new Set(stored)
  }

  static async load(session: Storage): Promise<MarathonInstances> {
    return new MarathonInstances(session, await loadInstanceIds(session))
  }

  knows({ id }: Task): boolean {
    return this.#stored.has(instanceIdOf(id))
  }

  /** Forgets the instances that Mesos has no task of. Should such a task turn up later, it is a stranger. */
  async expungeAllBut(tasks: readonly Task[]): Promise<void> {
    for (const [name, taskId] of this.#scheduled)
      if (tasks.some(({ id }) => id === taskId)) this.#scheduled.delete(name)
    const alive = new Set([...tasks.map(({ id }) => id), ...this.#scheduled.values()].map(instanceIdOf))
    for (const id of this.#stored) {
      if (alive.has(id)) continue
      await forgetInstance(this.#session, id)
      this.#stored.delete(id)
    }
  }

  /** Gives up the scheduled instances that are not among these launches. */
  unscheduleAllBut(messages: readonly FromFramework[]): void {
    for (const name of this.#scheduled.keys())
      if (!messages.some(message => message.kind === 'launch' && message.name === name)) this.#scheduled.delete(name)
  }

  /** Stores an instance before its task is launched. Until that runs, a launch for the same app is the same one. */
  async prepare(message: FromFramework): Promise<FromFramework> {
    if (message.kind !== 'launch') return message
    const taskId = this.#scheduled.get(message.name) ?? message.taskId
    this.#scheduled.set(message.name, taskId)
    if (!this.#stored.has(instanceIdOf(taskId))) await keepInstance(this.#session, instanceIdOf(taskId), taskId)
    this.#stored.add(instanceIdOf(taskId))
    return { ...message, taskId }
  }
}
