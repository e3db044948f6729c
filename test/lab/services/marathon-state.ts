// What a leading simulated Marathon knows and does: apps, the deployments that change them, and which tasks start and end for it.
// Rules: mesosphere/marathon core/deployment (an app is locked by its deployment, which replaces tasks within its upgradeStrategy).

import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { addOwnAndInheritedDependencies } from '../../../src/clients/marathon/apps-in-groups.ts'
import { findDefinitionConflicts } from '../../../src/clients/marathon/rules/conflicts.ts'
import { type MarathonSettings, withEnforceRoleOfGroups } from '../../../src/clients/marathon/rules/settings.ts'
import type { FromFramework, StartingTask } from './lab-messages.ts'
import {
  type App,
  instancesOf,
  launchOf,
  onlyScaled,
  passesHealthChecks,
  portNumbers,
  Refused,
  refuseFor,
  restartLimitsOf,
  withServicePorts,
} from './marathon-app.ts'
import { MarathonFailures } from './marathon-failures.ts'
import { withMissingGroups } from './marathon-groups.ts'
import type { Declines, OfferRound } from './marathon-offers.ts'
import { amountsOf, isResident } from './marathon-resident.ts'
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
  marathonSettingsOf,
  type Storage,
  type Tree,
} from './marathon-store.ts'
import { taskPrefix, tasksOfApp } from './marathon-views.ts'
import type { Task } from './mesos-model.ts'
import { type NodeConfig, nodePath } from './node-config.ts'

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

  constructor(session: Storage, flags: MarathonSettings, seconds: () => number) {
    this.#session = session
    this.#flags = flags
    this.#seconds = seconds
    this.failures = new MarathonFailures(session)
    this.residents = new MarathonResidents(session, this)
  }

  static async load(session: Storage, config: NodeConfig): Promise<MarathonState> {
    const flags = marathonSettingsOf(config)
    const file = nodePath(config, '/var/lib/lab/settings/deployment-seconds')
    const state = new MarathonState(session, flags, () => (existsSync(file) ? Number(readFileSync(file, 'utf8')) : 1))
    const { apps, groups } = await loadTree(session, flags)
    state.apps = apps
    state.groups = groups
    state.deployments = await loadDeployments(session, flags)
    await state.failures.load()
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
    this.#versions.push(...put)
    this.apps = apps
    this.groups = groups
    if (deployment.steps.length > 0) this.deployments = [...this.deployments, deployment]
    await Promise.all(removed.map(({ id }) => this.residents.decommission(id)))
    return deployment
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

  /** Starts what is missing on these offers, and ends what nobody wants any more. */
  async reconcile(offers: OfferRound, send: (message: FromFramework) => void, apps = this.apps): Promise<void> {
    for (const taskId of this.#toKill) send({ kind: 'kill', taskId })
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

  #reconcile(app: App, offers: OfferRound, send: (message: FromFramework) => void): void {
    const own = this.#running(app)
    const old = own.filter(({ id }) => this.isReplaced(id))
    const fresh = own.filter(({ id }) => !this.isReplaced(id))
    const spare =
      old.length + fresh.filter(task => passesHealthChecks(app, task)).length - restartLimitsOf(app).minHealthy
    const surplus = [...old.slice(0, Math.max(0, spare)), ...fresh.slice(instancesOf(app))]
    for (const { id } of surplus) send({ kind: 'kill', taskId: id })
    if ((this.failures.secondsLeft(app) ?? 0) > 0) return
    // Constraints ignore the instances of older versions.
    const taken = [...fresh.map(({ agentId, address }) => ({ agentId, host: address })), ...this.#startingOf(app)]
    const request = { app, role: this.#flags.role, amounts: amountsOf(app), taken, declines: this.declinesOf(app) }
    for (let left = this.#countToLaunch(app); left > 0; left--) {
      const place = offers.take(request)
      if (!place) return
      taken.push(place)
      send(launchOf(app, place.agentId, `${taskPrefix(app.id)}.instance-${randomUUID()}._app.1`))
    }
  }

  /** How many instances wait in the queue. */
  countScheduled(app: App): number {
    if (isResident(app)) return this.residents.listScheduled(app).length
    const hasOldTasks = this.#running(app).some(({ startingAt }) => startingAt * 1000 < Date.parse(app.configVersion))
    return Math.max(this.#countToLaunch(app), (hasOldTasks && this.#leftInQueue.get(app)) || 0)
  }

  #countToLaunch(app: App): number {
    const room = restartLimitsOf(app).maxCapacity - this.#running(app).length
    return Math.max(0, Math.min(this.countMissing(app), room) - this.#startingOf(app).length)
  }

  #startingOf(app: App): readonly StartingTask[] {
    return this.starting.filter(({ id }) => this.appOfTask(id) === app)
  }

  /** How many tasks it has yet to start. */
  countMissing(app: App): number {
    return Math.max(0, instancesOf(app) - this.#running(app).filter(({ id }) => !this.isReplaced(id)).length)
  }

  #running(app: App): readonly Task[] {
    return tasksOfApp(this.tasks, app).filter(({ state }) => state === 'TASK_RUNNING')
  }

  isReplaced(taskId: string): boolean {
    return this.deployments.some(({ replaces }) => replaces.includes(taskId))
  }

  #hasEnded({ apps, pods, replaces, began }: Deployment): boolean {
    if (Date.now() - began < this.#seconds() * 1000) return false
    if (this.tasks.some(({ id }) => replaces.includes(id))) return false
    return [...apps, ...pods].every(id => {
      const app = this.app(id)
      if (!app) return !this.tasks.some(task => task.id.startsWith(`${taskPrefix(id)}.`))
      const running = this.#running(app)
      return running.length === instancesOf(app) && running.every(task => passesHealthChecks(app, task))
    })
  }
}
