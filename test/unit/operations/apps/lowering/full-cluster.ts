// A fake cluster with little room, whose Marathon ends running instances before waiting ones, as the real one does
// (mesosphere/marathon ScalingProposition.scala). Its time passes with each question about all apps or deployments.
import { randomUUID } from 'node:crypto'
import type { ServiceResponse } from '../../../../../src/clients/http/service.ts'
import type { HttpRequest } from '../../../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../../../src/cluster/context/cluster-context.ts'
import { type JsonObject, listAt, numberAt, objectAt } from '../../../../lab/services/json.ts'
import { withServices } from '../../../../utils/fake-apps.ts'
import { type FakeTask, fakeContext } from '../../../../utils/fake-world.ts'

export type Definition = JsonObject & { readonly id: string }

interface Instance {
  readonly uuid: string
  placedAt?: number
  /** It was told to end, and does so then. */
  endsAt?: number
}

interface App {
  /** The last one is the current one. */
  readonly versions: Definition[]
  instances: Instance[]
  /** How many instances have a place. */
  room: number
  /** If set, one waiting instance is staging for ever. */
  hasStagingTask?: boolean
  fewestHealthy: number
}

interface Deployment {
  readonly id: string
  readonly before: readonly Definition[]
  readonly actions: readonly JsonObject[]
  /** Only a deployment that adds instances waits for them. */
  readonly waitsForHealth: boolean
}

const startTicks = 10
const endTicks = 5

const isPod = (definition: JsonObject): boolean => 'containers' in definition
const hasCheck = (definition: JsonObject): boolean => listAt(definition, 'healthChecks').length > 0 || isPod(definition)
const countOf = (definition: JsonObject): number =>
  numberAt(isPod(definition) ? objectAt(definition, 'scaling') : definition, 'instances')
const withoutCount = ({ instances: _, scaling: _scaling, version: _version, ...rest }: JsonObject): string =>
  JSON.stringify(Object.entries(rest).toSorted())

const json = (body: unknown, status = 200, headers = {}): ServiceResponse => ({
  status,
  headers,
  body: Buffer.from(JSON.stringify(body)),
})

export class FullCluster {
  readonly ctx: ClusterContext
  /** Each change of a count, and each rollback: `/web 5`, `roll back`. */
  readonly changes: string[] = []
  deployments: Deployment[] = []
  marathonVersion = '1.11.24'
  /** Called after each change took effect, before it is answered. */
  changed: () => Promise<void> = async () => {}
  readonly #apps = new Map<string, App>()
  readonly #tasks: FakeTask[] = []
  #now = 0
  #lastNumber = 0

  constructor(options: Parameters<typeof fakeContext>[0] = {}) {
    const fake = fakeContext({ masters: 1, ...options })
    fake.frameworks.push({ id: '68f22737-0001', name: 'marathon', roles: ['*'], connected: true, tasks: this.#tasks })
    this.ctx = withServices(fake.ctx, { 8080: { answer: request => this.#answer(request) } })
  }

  /** Adds an app or pod that has run for a while, with as many instances as there is room for. */
  add(definition: Definition, room: number): this {
    this.#apps.set(definition.id, { versions: [], instances: [], room, fewestHealthy: 0 })
    this.#store(definition)
    return this.settle()
  }

  /** Begins one deployment of all these, as somebody else would. */
  deploy(...definitions: readonly Definition[]): string {
    const before = definitions.map(({ id }) => this.#current(id))
    const actions = definitions.map(definition => {
      const verb = withoutCount(definition) === withoutCount(this.#current(definition.id)) ? 'Scale' : 'Restart'
      return isPod(definition)
        ? { action: `${verb}Pod`, pod: definition.id }
        : { action: `${verb}Application`, app: definition.id }
    })
    const waitsForHealth = definitions.some(definition => countOf(definition) > this.count(definition.id))
    const id = `d${++this.#lastNumber}`
    this.deployments.push({ id, before, actions, waitsForHealth })
    for (const definition of definitions) this.#store(definition)
    return id
  }

  /** Lets time pass, and forgets how few instances were healthy. */
  settle(): this {
    for (let tick = 0; tick < 20; tick++) this.#tick()
    for (const [id, app] of this.#apps) app.fewestHealthy = this.healthy(id)
    return this
  }

  app(id: string): App {
    const app = this.#apps.get(id)
    if (!app) throw new Error(`there is no ${id}`)
    return app
  }

  count(id: string): number {
    return countOf(this.#current(id))
  }

  healthy(id: string): number {
    return this.app(id).instances.filter(each => this.#passesCheck(each) && each.endsAt === undefined).length
  }

  #passesCheck({ placedAt = Number.POSITIVE_INFINITY }: Instance): boolean {
    return this.#now >= placedAt + startTicks
  }

  #current(id: string): Definition {
    return this.app(id).versions.at(-1) ?? { id }
  }

  #store(definition: Definition): void {
    const app = this.app(definition.id)
    app.versions.push({ ...definition, version: new Date(1.8e12 + ++this.#lastNumber).toISOString() })
    const kept = app.instances.filter(({ endsAt }) => endsAt === undefined)
    for (let count = kept.length; count < countOf(definition); count++) app.instances.push({ uuid: randomUUID() })

    // The oldest go first, as with OLDEST_FIRST, which is the worst case.
    for (const instance of kept.slice(0, Math.max(0, kept.length - countOf(definition))))
      instance.endsAt = this.#now + (instance.placedAt === undefined ? 0 : endTicks)
    app.fewestHealthy = Math.min(app.fewestHealthy, this.healthy(definition.id))
  }

  #tick(): void {
    this.#now++
    this.#tasks.length = 0
    for (const [id, app] of this.#apps) {
      app.instances = app.instances.filter(({ endsAt = Number.POSITIVE_INFINITY }) => endsAt > this.#now)
      for (const instance of app.instances.slice(0, app.room)) instance.placedAt ??= this.#now
      for (const instance of this.#placed(id)) {
        // Without a check, only its age shows whether it serves.
        const isUp = this.#passesCheck(instance)
        const evidence = hasCheck(this.#current(id))
          ? { timestamp: 1, healthy: isUp }
          : { timestamp: isUp ? 1 : Date.now() / 1000 }
        const statuses = [{ state: 'TASK_RUNNING', ...evidence }]
        const taskId = `${id.slice(1)}.instance-${instance.uuid}._app.1`
        this.#tasks.push({ id: taskId, slave_id: '68f22737-S0', state: 'TASK_RUNNING', statuses })
      }
      const last = app.instances.at(-1)
      if (app.hasStagingTask && last && last.placedAt === undefined) {
        const taskId = `${id.slice(1)}.instance-${last.uuid}._app.1`
        this.#tasks.push({ id: taskId, slave_id: '68f22737-S0', state: 'TASK_STAGING', statuses: [] })
      }
    }
    this.deployments = this.deployments.filter(({ before, waitsForHealth }) =>
      before.some(
        ({ id }) =>
          this.app(id).instances.length > this.count(id) || (waitsForHealth && this.healthy(id) < this.count(id)),
      ),
    )
  }

  #placed(id: string): readonly Instance[] {
    return this.app(id).instances.filter(({ placedAt }) => placedAt !== undefined)
  }

  async #answer({ method = 'GET', path, body = '{}' }: HttpRequest): Promise<ServiceResponse> {
    if (method === 'GET') return this.#read(decodeURIComponent(path))
    if (path.startsWith('/v2/queue')) return json({}, 204)
    const answer = path.startsWith('/v2/deployments') ? this.#rollBack(path) : this.#put(path, JSON.parse(body))
    await this.changed()
    return answer
  }

  #rollBack(path: string): ServiceResponse {
    const before = this.deployments.find(({ id }) => path.endsWith(`/${id}`))?.before ?? []
    this.deployments = this.deployments.filter(({ id }) => !path.includes(`/${id}`))
    if (path.includes('force=true')) return json({}, 202)
    this.changes.push('roll back')
    return json({ deploymentId: this.deploy(...before) })
  }

  #put(path: string, sent: JsonObject): ServiceResponse {
    const id = /^\/v2\/\w+([^?]+)/.exec(path)?.[1] ?? ''
    const locks = this.deployments.filter(({ before }) => before.some(each => each.id === id))
    if (locks.length > 0 && !path.includes('force=true')) return json({ message: 'App is locked' }, 409)

    this.deployments = this.deployments.filter(each => !locks.includes(each))
    const stored = this.app(id).versions.find(({ version }) => version === sent.version)
    const definition = stored ?? { ...this.#current(id), ...sent, id }
    this.changes.push(`${id} ${countOf(definition)}`)
    return json({}, 200, { 'marathon-deployment-id': this.deploy(definition) })
  }

  #read(path: string): ServiceResponse {
    if (/^\/v2\/(queue|deployments|apps\?)/.test(path)) this.#tick()
    const all = [...this.#apps.keys()].map(id => this.#current(id))
    const apps = all.filter(each => !isPod(each)).map(app => this.#withCounts(app))
    const pods = all.filter(isPod).map(spec => ({
      ...{ id: spec.id, spec, status: 'STABLE' },
      instances: this.#placed(spec.id).map(each => ({ status: this.#passesCheck(each) ? 'STABLE' : 'DEGRADED' })),
    }))

    if (path === '/v2/info') return json({ version: this.marathonVersion, leader: '127.0.0.11:8080' })
    if (path === '/v2/queue') return json({ queue: all.flatMap(each => this.#queueEntries(each)) })
    if (path === '/v2/deployments') return json(this.deployments.map(showDeployment))
    if (path === '/v2/pods/::status') return json(pods)
    if (path.startsWith('/v2/apps?')) return json({ apps })
    if (path.startsWith('/v2/groups?')) return json({ id: '/', apps, pods, groups: [] })

    const [, id = '', versions, version] = /^\/v2\/\w+(\/[\w-]+)(?:(?:\/|::)(versions)\/?(.*))?/.exec(path) ?? []
    const stored = this.#apps.get(id)?.versions
    if (!stored) return json({}, 404)
    const current = this.#current(id)
    if (version) return json(stored.find(each => each.version === version))
    const names = stored.map(each => each.version)
    if (versions) return json(isPod(current) ? names : { versions: names })
    return json(isPod(current) ? current : { app: this.#withCounts(current) })
  }

  #withCounts(app: Definition): JsonObject {
    const placed = this.#placed(app.id)
    return { ...app, tasksRunning: placed.length, tasksHealthy: placed.filter(each => this.#passesCheck(each)).length }
  }

  #queueEntries(definition: Definition): readonly JsonObject[] {
    const count = this.app(definition.id).instances.length - this.#placed(definition.id).length
    return count > 0 ? [{ [isPod(definition) ? 'pod' : 'app']: definition, count, delay: { overdue: true } }] : []
  }
}

const showDeployment = ({ id, before, actions }: Deployment): JsonObject => ({
  id,
  affectedApps: before.filter(each => !isPod(each)).map(each => each.id),
  affectedPods: before.filter(isPod).map(each => each.id),
  steps: [{ actions }],
})
