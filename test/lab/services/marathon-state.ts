// What a leading simulated Marathon knows and does: apps, the deployments that change them, and which tasks start and end for it.
// Rules: mesosphere/marathon core/deployment (an app is locked by its deployment, which replaces tasks within its upgradeStrategy).

import { randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { addOwnAndInheritedDependencies } from '../../../src/clients/marathon/apps-in-groups.ts'
import { findDefinitionConflicts } from '../../../src/clients/marathon/rules/conflicts.ts'
import { type MarathonSettings, withEnforceRoleOfGroups } from '../../../src/clients/marathon/rules/settings.ts'
import { textAt } from './json.ts'
import type { ClusterReport, FromFramework, Place, StartingTask } from './lab-messages.ts'
import {
  type App,
  hostPortsOf,
  instancesOf,
  isReady,
  launchOf,
  onlyScaled,
  portNumbers,
  Refused,
  refuseFor,
  restartLimitsOf,
  withServicePorts,
} from './marathon-app.ts'
import { MarathonFailures } from './marathon-failures.ts'
import { withMissingGroups } from './marathon-groups.ts'
import { MarathonHealth } from './marathon-health.ts'
import { type Declines, DivisionByZeroError, type OfferRound } from './marathon-offers.ts'
import { amountsOf, instanceIdOf, isResident } from './marathon-resident.ts'
import { MarathonResidents } from './marathon-residents.ts'
import { stepsBetween } from './marathon-steps.ts'
import {
  type Deployment,
  forgetApp,
  forgetDeployment,
  type Group,
  keepApp,
  keepDeployment,
  keepRootGroup,
  loadDeployments,
  loadTree,
  type Storage,
  type Tree,
} from './marathon-store.ts'
import { taskPrefix, tasksOfApp } from './marathon-views.ts'
import { isOnAgent, type Task } from './mesos-model.ts'

const mostDeployments = 100

export class MarathonState {
  readonly #session: Storage
  readonly #flags: MarathonSettings
  /** How long a deployment takes at least. */
  readonly #seconds: () => number
  /** Only in memory: the next leader knows the current ones. */
  readonly #versions: App[] = []
  #lastChange = Date.now()
  readonly startedAt = new Date(this.#lastChange).toISOString()
  readonly failures: MarathonFailures
  readonly residents: MarathonResidents
  readonly health = new MarathonHealth()
  /** Tasks of instances that a lower count has given up. They end, and nothing replaces them. */
  readonly #givenUp = new Set<string>()
  /** The apps that it knew when its launch queue died. Nothing is launched any more while this Marathon leads. */
  #appsOfDeadQueue: ReadonlySet<string> | undefined
  /** Tasks that a request wants to end. */
  readonly #toKill = new Set<string>()
  /** By app, while it is in the queue. */
  readonly #declines = new Map<string, Declines>()
  /** Instances that a stopped deployment has left waiting, until the app changes. */
  readonly #leftInQueue = new WeakMap<App, number>()
  apps: readonly App[] = []
  groups: readonly Group[] = []
  deployments: readonly Deployment[] = []
  tasks: readonly Task[] = []
  starting: readonly StartingTask[] = []
  /** The last tasks of the instances without volumes that wait for their next one. */
  ended: readonly Task[] = []
  /** By instance without volumes: the version of its app with which it began. */
  readonly instanceVersions = new Map<string, string>()
  attributes: ClusterReport['attributes'] = {}

  constructor(session: Storage, flags: MarathonSettings, seconds: () => number) {
    this.#session = session
    this.#flags = flags
    this.#seconds = seconds
    this.failures = new MarathonFailures(session)
    this.residents = new MarathonResidents(session, this)
  }

  static async load(session: Storage, flags: MarathonSettings, seconds: () => number): Promise<MarathonState> {
    const state = new MarathonState(session, flags, seconds)
    const { apps, groups } = await loadTree(session, flags)
    state.apps = apps
    state.groups = groups
    state.deployments = await loadDeployments(session, flags)
    await state.failures.load()
    state.health.noteElection()
    state.#versions.push(...state.apps)
    return state
  }

  get settings(): MarathonSettings {
    return withEnforceRoleOfGroups(this.#flags, this.groups)
  }

  app(id: string): App | undefined {
    return this.apps.find(app => app.id === id)
  }

  find(kind: App['kind'], id: string): App | undefined {
    return this.apps.find(app => app.id === id && app.kind === kind)
  }

  appOfTask(taskId: string): App | undefined {
    return this.apps.find(({ id }) => taskId.startsWith(`${taskPrefix(id)}.instance-`))
  }

  hasGroup(id: string): boolean {
    return id === '/' || this.groups.some(group => group.id === id)
  }

  versionsOf(id: string): readonly App[] {
    return [...new Map(this.#versions.filter(app => app.id === id).map(app => [app.version, app])).values()]
  }

  /** Makes `wanted` its state. A deployment without steps is never listed. @throws RunRefusedError */
  async deploy(
    wanted: Tree,
    { force, version = this.#nextVersion() }: { force: boolean; version?: string },
  ): Promise<Deployment> {
    const { groups } = withMissingGroups(wanted, this.#flags.newGroupsEnforceRole)
    refuseFor(findDefinitionConflicts(addOwnAndInheritedDependencies(wanted.apps, groups)))
    const taken = new Set([...this.apps, ...wanted.apps].flatMap(portNumbers))
    const apps = wanted.apps.map(app =>
      this.apps.includes(app) ? app : this.#versioned(withServicePorts(app, this.app(app.id), taken), version),
    )
    const [put, before] = [apps.filter(app => !this.apps.includes(app)), this.apps.filter(app => !apps.includes(app))]
    const affected = (kind: App['kind']) => [
      ...new Set([...put, ...before].filter(app => app.kind === kind).map(({ id }) => id)),
    ]
    const replaced = before.filter(old => put.some(app => app.id === old.id && !onlyScaled(old, app)))
    const lowered = put.filter(app => {
      const old = this.app(app.id)
      return old && onlyScaled(old, app) && instancesOf(app) < instancesOf(old)
    })
    const deployment: Deployment = {
      id: randomUUID(),
      version,
      began: Date.now(),
      apps: affected('app'),
      pods: affected('pod'),
      steps: stepsBetween(this, { apps, groups }),
      before,
      newGroups: groups.map(({ id }) => id).filter(id => !this.hasGroup(id)),
      replaces: replaced.flatMap(app => tasksOfApp(this.tasks, app).map(({ id }) => id)),
      lowers: lowered.map(({ id }) => id),
    }
    await this.#makeWay([...deployment.apps, ...deployment.pods], force)
    if (deployment.steps.length > 0) await keepDeployment(this.#session, deployment)
    for (const app of put) await keepApp(this.#session, app)
    await keepRootGroup(this.#session, { apps, groups }, version)
    const removed = before.filter(old => !put.some(app => app.id === old.id))
    for (const app of removed) {
      await forgetApp(this.#session, app)
      await this.failures.forget(app.id)
    }
    for (const app of lowered.filter(each => !isResident(each))) this.#giveUpInstances(app)
    this.#versions.push(...put)
    this.apps = apps
    this.groups = groups
    if (deployment.steps.length > 0) this.deployments = [...this.deployments, deployment]
    await Promise.all(removed.map(({ id }) => this.residents.decommission(id)))
    return deployment
  }

  /** Gives up instances that are staging, then those that run, and only then those that wait (ScalingProposition.scala). */
  #giveUpInstances(lowered: App): void {
    const before = this.app(lowered.id) ?? lowered
    const surplus = instancesOf(before) - instancesOf(lowered)
    const placed = [...this.startingOf(before), ...sortForKill(lowered, this.#listCurrent(lowered))]
    for (const { id } of placed.slice(0, surplus)) this.#givenUp.add(id)
  }

  #nextVersion(): string {
    this.#lastChange = Math.max(Date.now(), this.#lastChange + 1)
    return new Date(this.#lastChange).toISOString()
  }

  #versioned(app: App, version: string): App {
    const before = this.app(app.id)
    if (before && isDeepStrictEqual(before.definition, app.definition)) return before
    return { ...app, version, configVersion: before && onlyScaled(before, app) ? before.configVersion : version }
  }

  /** @throws RunRefusedError */
  async #makeWay(ids: readonly string[], force: boolean): Promise<void> {
    if (this.deployments.length >= mostDeployments)
      throw new Refused(
        403,
        `Max number (${mostDeployments}) of running deployments is achieved. Wait for existing deployments to complete`,
      )
    const locks = this.deployments.filter(({ apps, pods }) => [...apps, ...pods].some(id => ids.includes(id)))
    if (locks.length > 0 && !force)
      throw new Refused(
        409,
        "App is locked by one or more deployments. Override with the option '?force=true'. View details at '/v2/deployments/<DEPLOYMENT_ID>'.",
        { deployments: locks.map(({ id }) => ({ id })) },
      )
    for (const { id } of locks) await this.cancel(id)
  }

  /** As with `force`: it just stops. */
  async cancel(id: string): Promise<void> {
    const { apps = [], pods = [] } = this.deployments.find(deployment => deployment.id === id) ?? {}
    for (const app of this.apps.filter(each => [...apps, ...pods].includes(each.id)))
      if (this.declinesOf(app).size > 0) this.#leftInQueue.set(app, this.#countToLaunch(app))
    await forgetDeployment(this.#session, id)
    this.deployments = this.deployments.filter(deployment => deployment.id !== id)
  }

  /** Its instance starts again once the task has ended, and not before. */
  requestKill(taskId: string): void {
    this.#toKill.add(taskId)
    this.failures.noteKillRequest(taskId)
  }

  declinesOf({ id }: App): Declines {
    const declines: Declines = this.#declines.get(id) ?? new Map()
    this.#declines.set(id, declines)
    return declines
  }

  /** Takes the resources for one instance from the first offer that fits. `taken`: where its other instances are. */
  findPlace(app: App, role: string, taken: readonly Place[], offers: OfferRound): Place | undefined {
    if (this.isQueueDead) return undefined
    const { minor } = this.#flags
    const listPortsOn = (agentId: string) =>
      [...this.tasks, ...this.starting]
        .filter(task => task.agentId === agentId)
        .flatMap(({ id }) => this.appOfTask(id) ?? [])
        .flatMap(hostPortsOf)

    try {
      return offers.take({
        app,
        minor,
        role,
        amounts: amountsOf(app),
        taken,
        listPortsOn,
        declines: this.declinesOf(app),
      })
    } catch (error) {
      if (!(error instanceof DivisionByZeroError)) throw error
      this.#appsOfDeadQueue = new Set(this.apps.map(({ id }) => id))
      return undefined
    }
  }

  get isQueueDead(): boolean {
    return this.#appsOfDeadQueue !== undefined
  }

  /** Starts what is missing on these offers, and ends what nobody wants any more. */
  async reconcile(offers: OfferRound, send: (message: FromFramework) => void, apps = this.apps): Promise<void> {
    this.#checkHealth()

    const alive = new Set([...this.tasks, ...this.starting].map(({ id }) => id))
    for (const id of this.#givenUp.difference(alive)) this.#givenUp.delete(id)
    for (const taskId of [...this.#toKill, ...this.#givenUp]) send({ kind: 'kill', taskId })
    this.#toKill.clear()

    for (const id of this.#declines.keys()) {
      const app = this.app(id)
      if (!app || this.countScheduled(app) === 0) this.#declines.delete(id)
    }

    const wanted = this.apps.map(({ id }) => `${taskPrefix(id)}.`)
    for (const { id } of this.tasks)
      if (!wanted.some(prefix => id.startsWith(prefix))) send({ kind: 'kill', taskId: id })

    for (const app of apps) this.#reconcile(app, offers, send)
    for (const deployment of this.deployments) if (this.#hasEnded(deployment)) await this.cancel(deployment.id)
  }

  #checkHealth(): void {
    const lastTasks = [...this.tasks, ...this.ended]
    const withVolumes = this.apps.flatMap(({ id }) => this.residents.of(id))
    this.health.keepOnly([...lastTasks, ...this.starting, ...withVolumes].map(({ id }) => id))

    for (const task of lastTasks) {
      const app = this.appOfTask(task.id)
      if (app && this.health.check(app, task, this.versionOfTask(app, task.id))) this.requestKill(task.id)
    }
  }

  /** Whether a deployment counts this task as started. */
  isUp(app: App, task: Task): boolean {
    return task.state === 'TASK_RUNNING' && this.health.hasPassed(app, task) && isReady(app, task)
  }

  /** Returns the version that a task runs, or that its instance will run next. Scaling does not change it. */
  versionOfTask(app: App, taskId: string): string {
    const instanceId = instanceIdOf(taskId)
    return this.residents.versionOf(instanceId) ?? this.instanceVersions.get(instanceId) ?? app.configVersion
  }

  #reconcile(app: App, offers: OfferRound, send: (message: FromFramework) => void): void {
    const old = this.#listOnAgents(app).filter(({ id, state }) => this.isReplaced(id) && state === 'TASK_RUNNING')
    const current = this.#listCurrent(app)
    const spare = old.length + current.filter(task => this.isUp(app, task)).length - restartLimitsOf(app).minHealthy
    for (const { id } of old.slice(0, Math.max(0, spare))) send({ kind: 'kill', taskId: id })

    const surplus = sortForKill(app, current).slice(0, Math.max(0, current.length - instancesOf(app)))
    for (const { id } of surplus) send({ kind: 'kill', taskId: id })
    if ((this.failures.secondsLeft(app) ?? 0) > 0) return

    // Constraints ignore the instances of older versions.
    const placed = this.#listOnAgents(app).filter(({ id }) => !this.isReplaced(id))
    const taken = [...placed.map(({ agentId, address }) => ({ agentId, host: address })), ...this.startingOf(app)]
    for (let left = this.#countToLaunch(app); left > 0; left--) {
      const place = this.findPlace(app, this.#flags.role, taken, offers)
      if (!place) return
      taken.push(place)
      send(launchOf(app, place.agentId, `${taskPrefix(app.id)}.instance-${randomUUID()}._app.1`))
    }
  }

  /** How many instances wait in the queue. */
  countScheduled(app: App): number {
    if (this.#appsOfDeadQueue?.has(app.id) === false) return 0
    if (isResident(app)) return this.residents.listScheduled(app).length
    const hasOldTasks = this.#listOnAgents(app).some(
      ({ startingAt }) => startingAt * 1000 < Date.parse(app.configVersion),
    )
    return Math.max(this.#countToLaunch(app), (hasOldTasks && this.#leftInQueue.get(app)) || 0)
  }

  #countToLaunch(app: App): number {
    const room = restartLimitsOf(app).maxCapacity - this.#listOnAgents(app).length
    return Math.max(0, Math.min(this.countMissing(app), room) - this.startingOf(app).length)
  }

  startingOf(app: App): readonly StartingTask[] {
    return this.starting.filter(({ id }) => this.appOfTask(id) === app && !this.isGivenUp(id))
  }

  /** How many tasks it has yet to start. One that is still ending is not replaced yet. */
  countMissing(app: App): number {
    return Math.max(0, instancesOf(app) - this.#listCurrent(app).length)
  }

  #listOnAgents(app: App): readonly Task[] {
    return tasksOfApp(this.tasks, app).filter(isOnAgent)
  }

  /** Returns the tasks of the instances that are to stay. */
  #listCurrent(app: App): readonly Task[] {
    return this.#listOnAgents(app).filter(({ id }) => !this.isReplaced(id) && !this.isGivenUp(id))
  }

  isGivenUp(taskId: string): boolean {
    return this.#givenUp.has(taskId)
  }

  isReplaced(taskId: string): boolean {
    return this.deployments.some(({ replaces }) => replaces.includes(taskId))
  }

  #hasEnded({ apps, pods, replaces, lowers, began }: Deployment): boolean {
    if (Date.now() - began < this.#seconds() * 1000) return false
    if (this.tasks.some(({ id }) => replaces.includes(id))) return false
    return [...apps, ...pods].every(id => {
      const app = this.app(id)
      if (!app) return !this.tasks.some(task => task.id.startsWith(`${taskPrefix(id)}.`))

      const own = this.#listOnAgents(app)
      if (lowers.includes(id)) return !own.some(task => this.isGivenUp(task.id) || this.residents.isStopping(task.id))
      return own.length === instancesOf(app) && own.every(task => this.isUp(app, task))
    })
  }
}

/** Returns the tasks in the order in which a lower count ends them. Their health plays no part in it. */
function sortForKill({ definition }: App, tasks: readonly Task[]): readonly Task[] {
  const selection = definition.killSelection ?? textAt(definition.scheduling, 'killSelection')
  const oldestFirst = tasks.toSorted((a, b) => a.runningAt - b.runningAt)
  const inOrder = selection === 'OLDEST_FIRST' ? oldestFirst : oldestFirst.toReversed()
  return inOrder.toSorted((a, b) => Number(a.state !== 'TASK_RUNNING') - Number(b.state !== 'TASK_RUNNING'))
}
