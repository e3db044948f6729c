// What the simulated Marathon does with instances that have persistent volumes: it reserves, launches on the reservation, and frees it.
// Rules: mesosphere/marathon OfferMatcherReconciler.scala, ReviveOffersState.scala, InstanceUpdater.scala, InstancesLoaderImpl.scala.
import { randomUUID } from 'node:crypto'
import { type JsonObject, numberAt, objectAt, textAt } from './json.ts'
import type { ClusterReport, FromFramework, Offer } from './lab-messages.ts'
import { type App, instancesOf, launchOf, roleOf } from './marathon-app.ts'
import type { OfferRound } from './marathon-offers.ts'
import {
  amountsOf,
  appIdOf,
  fromZnode,
  instanceIdOf,
  isResident,
  newVolumeIds,
  nextIncarnation,
  ownerOf,
  persistenceIdOf,
  type Resident,
  toFree,
  toReserve,
  toZnode,
} from './marathon-resident.ts'
import { toSafePath } from './marathon-root-group.ts'
import type { MarathonState } from './marathon-state.ts'
import { forgetInstance, hasStoredVersions, keepInstance, type Storage } from './marathon-store.ts'
import { hasEnded, type Task } from './mesos-model.ts'

/** Until a new reservation must have been offered. */
const reservationTimeoutMs = 20_000
/** Other tasks start from the offers of Marathon's first role here. A real Marathon would have seen those of their own role. */
const offersLastMs = 4_000

const now = (): string => new Date().toISOString()
const isActive = ({ condition }: Resident): boolean => /^(Provisioned|Running|Killing|Unreachable)$/.test(condition)
const isScheduled = (resident: Resident): boolean => resident.goal === 'Running' && !isActive(resident)
const conditionOf = ({ state }: Task): string =>
  state.replace(/^TASK_(.)([A-Z]*).*/, (_, first, rest) => first + rest.toLowerCase()).replace('Lost', 'Gone')

/** The lightest instances are stopped first. */
const weightOf = ({ condition }: Resident): number => ({ Unreachable: 1, Provisioned: 2, Running: 4 })[condition] ?? 5

function become(resident: Resident, condition: string): void {
  if (resident.condition !== condition) Object.assign(resident, { condition, since: now() })
  if (resident.task && condition !== 'Scheduled') resident.task.condition = condition
}

export class MarathonResidents {
  readonly #session: Storage
  readonly #state: MarathonState
  readonly #residents = new Map<string, Resident>()
  /** What ZooKeeper has, by instance. */
  readonly #stored = new Map<string, string>()
  #storing: Promise<unknown> = Promise.resolve()
  /** Until when each role gets offers. One in which an instance was given up gets them as long as this Marathon leads. */
  readonly #offersUntilMs = new Map<string, number>()

  constructor(session: Storage, state: MarathonState) {
    this.#session = session
    this.#state = state
  }

  /** An instance without an app is given up. If no version of that app is left either, it is only forgotten. */
  async load(znodes: readonly JsonObject[]): Promise<void> {
    for (const resident of znodes.map(fromZnode)) {
      const appId = appIdOf(resident.id)
      this.#stored.set(resident.id, JSON.stringify(toZnode(resident)))
      if (!this.#state.app(appId)) resident.goal = 'Decommissioned'
      if (await hasStoredVersions(this.#session, appId)) this.#residents.set(resident.id, resident)
    }
    await this.#store()
  }

  of(appId: string): readonly Resident[] {
    return [...this.#residents.values()].filter(({ id }) => appIdOf(id) === appId)
  }

  knows(taskId: string): boolean {
    return this.#residents.get(instanceIdOf(taskId))?.task?.id === taskId
  }

  isStopping(taskId: string): boolean {
    return this.#residents.get(instanceIdOf(taskId))?.goal === 'Stopped'
  }

  versionOf(instanceId: string): string | undefined {
    return this.#residents.get(instanceId)?.version
  }

  listScheduled(app: App): readonly Resident[] {
    return this.of(app.id).filter(isScheduled)
  }

  /** For an app that is deleted. */
  decommission(appId: string): Promise<unknown> {
    for (const resident of this.of(appId)) resident.goal = 'Decommissioned'
    return this.#store()
  }

  /** Its task and its volumes are strangers from then on. */
  wipe(instanceId: string): Promise<unknown> {
    const resident = this.#residents.get(instanceId)
    if (resident) this.#offersUntilMs.set(resident.role, Number.POSITIVE_INFINITY)
    this.#residents.delete(instanceId)
    return this.#store()
  }

  /** Returns what to tell Mesos, once all that is stored. */
  async reconcile(cluster: ClusterReport, offers: OfferRound): Promise<readonly FromFramework[]> {
    for (const resident of this.#residents.values()) await this.#follow(resident, cluster)
    const apps = this.#state.apps.filter(isResident)
    for (const app of apps) this.#scale(app)
    this.#expunge()
    const unwanted = [...this.#residents.values()].filter(each => each.goal !== 'Running' && isActive(each))
    const kills = [...unwanted.flatMap(({ task }) => task?.id ?? []), ...apps.flatMap(app => this.#toReplace(app))]
    const wanted = this.#rolesWantingOffers()
    const known = [...new Set([...this.#residents.values()].map(({ role }) => role))]
    const needsFirstRole = this.#state.apps.some(
      app => !isResident(app) && !this.#isDelayed(app) && this.#state.countMissing(app) > 0,
    )
    const messages: FromFramework[] = [
      { kind: 'roles', wanted, known, needsFirstRole },
      ...kills.map(taskId => ({ kind: 'kill', taskId }) as const),
    ]
    for (const offer of cluster.offers.filter(({ role }) => wanted.includes(role))) {
      const message = this.#freeUnknown(offer, cluster.frameworkId)
      if (message) messages.push(message)
    }
    for (const app of apps.filter(each => !this.#isDelayed(each) && !this.#state.isQueueDead))
      for (const resident of this.listScheduled(app)) {
        const message = resident.reservation
          ? this.#launch(app, resident, cluster)
          : this.#reserve(app, resident, offers, cluster.frameworkId)
        if (message) messages.push(message)
      }
    await this.#store()
    return messages
  }

  async #follow(resident: Resident, { tasks, registered, gone }: ClusterReport): Promise<void> {
    const { task, agent, reservation, condition } = resident
    if (!task || !agent || !isActive(resident)) return
    const app = this.#state.app(appIdOf(resident.id))
    // After a restore, an id is used a second time.
    const own = tasks.filter(({ id }) => id === task.id)
    const alive = own.find(each => !hasEnded(each))
    const end = own.findLast(each => condition !== 'Provisioned' || each.startingAt * 1000 >= Date.parse(task.stagedAt))
    if (gone.includes(agent.agentId)) {
      become(resident, 'Gone')
      become(Object.assign(resident, { agent: undefined, reservation: undefined }), 'Scheduled')
    } else if (alive) {
      if (app && condition === 'Provisioned') this.#state.failures.noteStart(app)
      task.startedAt ||= now()
      become(resident, conditionOf(alive))
    } else if (!end && !registered.includes(agent.agentId)) become(resident, 'Unreachable')
    else if (end || condition !== 'Provisioned' || Date.now() - Date.parse(task.stagedAt) > reservationTimeoutMs) {
      become(resident, end ? conditionOf(end) : 'Gone')
      if (reservation) reservation.state = { name: 'suspended', timeout: null }
      if (app && end && resident.goal === 'Running') await this.#state.failures.noteEnd(app, end)
    }
  }

  /** Scaling down stops running instances before waiting ones. It keeps their volumes, and scaling up takes those first. */
  #scale(app: App): void {
    const own = this.of(app.id)
    const age = (each: Resident) => (each.condition === 'Running' ? Date.parse(each.since) : 0)
    const order = app.definition.killSelection === 'OLDEST_FIRST' ? -1 : 1
    const wanted = own
      .filter(({ goal }) => goal === 'Running')
      .toSorted((a, b) => weightOf(b) - weightOf(a) || order * (age(a) - age(b)))
    for (const resident of wanted.slice(instancesOf(app))) resident.goal = 'Stopped'
    const stopped = own.filter(each => each.goal === 'Stopped' && each.reservation && !isActive(each))
    for (let count = wanted.length; count < instancesOf(app); count++) {
      const id = `${toSafePath(app.id)}.instance-${randomUUID()}`
      const resident = stopped.shift() ?? { id, role: roleOf(app), version: '', goal: '', condition: '', since: '' }
      become(Object.assign(resident, { goal: 'Running', version: app.version }), 'Scheduled')
      this.#residents.set(resident.id, resident)
    }
  }

  #expunge(): void {
    for (const resident of this.#residents.values()) {
      if (isActive(resident)) continue
      const { id, role, goal, reservation } = resident
      const deadline = Date.parse(textAt(reservation?.state.timeout, 'deadline'))
      if (goal === 'Decommissioned' && reservation) this.#offersUntilMs.set(role, Number.POSITIVE_INFINITY)
      if (reservation ? goal !== 'Stopped' && deadline <= Date.now() : goal !== 'Running') this.#residents.delete(id)
    }
  }

  /** A new version needs the old one's volume, so the old task ends first. */
  #toReplace(app: App): readonly string[] {
    const own = this.#state.tasks.filter(({ id }) => this.knows(id) && appIdOf(instanceIdOf(id)) === app.id)
    const running = own.filter(({ state }) => state !== 'TASK_KILLING')
    const old = running.filter(({ id }) => this.#state.isReplaced(id))
    const ready = running.filter(task => old.includes(task) || this.#state.isUp(app, task))
    const share = numberAt(objectAt(app.definition, 'upgradeStrategy'), 'minimumHealthCapacity')
    const staying = Math.min(Math.ceil(instancesOf(app) * share), instancesOf(app) - 1)
    return old.slice(0, Math.max(0, ready.length - staying)).map(({ id }) => id)
  }

  #isDelayed(app: App): boolean {
    return (this.#state.failures.secondsLeft(app) ?? 0) > 0
  }

  #rolesWantingOffers(): readonly string[] {
    const until = this.#offersUntilMs
    for (const app of this.#state.apps.filter(each => !this.#isDelayed(each))) {
      const waiting = isResident(app)
        ? this.listScheduled(app).map(({ role }) => role)
        : this.#state.countMissing(app) > 0 && [roleOf(app)]
      for (const role of waiting || []) until.set(role, Math.max(until.get(role) ?? 0, Date.now() + offersLastMs))
    }
    return [...until].filter(([, ms]) => ms > Date.now()).map(([role]) => role)
  }

  /** Destroys what it has reserved for an instance that it does not know, whose app it does not know, or that it has given up. */
  #freeUnknown({ agentId, role, reserved }: Offer, frameworkId: string) {
    const doomed = reserved.filter(resource => {
      const id = ownerOf(resource, frameworkId)
      const resident = this.#residents.get(id)
      if (!resident) return id !== ''
      return !this.#state.app(appIdOf(id)) || (resident.goal === 'Decommissioned' && !isActive(resident))
    })
    if (doomed.length === 0) return undefined
    for (const id of new Set(doomed.map(resource => ownerOf(resource, frameworkId)))) {
      console.log(`Destroying the volumes of ${id}`)
      this.#residents.delete(id)
    }
    return { kind: 'operate', agentId, role, operations: toFree(doomed) } as const
  }

  #launch(app: App, resident: Resident, { offers, tasks, frameworkId }: ClusterReport) {
    const { id, role, task, reservation } = resident
    const isOwn = (resource: JsonObject) => ownerOf(resource, frameworkId) === id
    const offer = offers.find(each => each.role === role && each.reserved.some(isOwn))
    const resources = offer?.reserved.filter(isOwn) ?? []
    const hasVolumes = reservation?.volumeIds.every(({ persistenceId }) =>
      resources.some(resource => persistenceIdOf(resource) === persistenceId),
    )
    const hasAmounts = Object.entries(amountsOf(app)).every(
      ([name, amount]) => amount === 0 || resources.some(resource => resource.name === name),
    )
    const isInUse = tasks.some(each => instanceIdOf(each.id) === id && !hasEnded(each))
    if (!offer || !hasVolumes || !hasAmounts || isInUse) {
      for (const { agentId } of offers) this.#state.declinesOf(app).set(agentId, 'NoCorrespondingReservationFound')
      return undefined
    }
    const { agentId, host } = offer
    const taskId = task ? nextIncarnation(task.id) : `${id}._app.1`
    resident.agent = { agentId, host }
    if (resident.version < app.configVersion) resident.version = app.version
    resident.task = { id: taskId, stagedAt: now(), startedAt: '', condition: '' }
    become(resident, 'Provisioned')
    return { ...launchOf(app, agentId, taskId), reservation: { role, resources } }
  }

  #reserve(app: App, resident: Resident, offers: OfferRound, frameworkId: string) {
    const { role } = resident
    const taken = this.of(app.id).flatMap(({ agent }) => agent ?? [])
    const place = this.#state.findPlace(app, role, taken, offers)
    if (!place) return undefined
    const { agentId, host } = place
    const deadline = new Date(Date.now() + reservationTimeoutMs).toISOString()
    resident.agent = { agentId, host }
    resident.reservation = {
      volumeIds: newVolumeIds(app),
      state: { name: 'new', timeout: { initiated: now(), deadline, reason: 'ReservationTimeout' } },
    }
    return { kind: 'operate', agentId, role, operations: toReserve(app, resident, frameworkId) } as const
  }

  /** Writes what has changed. Requests and offers both change instances, so they take turns. */
  #store(): Promise<unknown> {
    const done = this.#storing.then(async () => {
      for (const resident of this.#residents.values()) {
        const znode = toZnode(resident)
        const text = JSON.stringify(znode)
        if (this.#stored.get(resident.id) !== text) await keepInstance(this.#session, resident.id, znode)
        this.#stored.set(resident.id, text)
      }
      for (const id of [...this.#stored.keys()].filter(each => !this.#residents.has(each))) {
        await forgetInstance(this.#session, id)
        this.#stored.delete(id)
      }
    })
    this.#storing = done.catch(() => undefined)
    return done
  }
}
