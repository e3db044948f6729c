// A cluster with a fake Marathon and a simulated Marathon-LB on its first agent, and the machine that runs a plan there until it is killed.
import { setImmediate as turn } from 'node:timers/promises'
import type { ServiceResponse } from '../../../../../src/clients/http/service.ts'
import type { HttpRequest } from '../../../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../../../src/cluster/context/cluster-context.ts'
import { executePlan, executeResumedRun } from '../../../../../src/engine/engine.ts'
import type { RunEvent, RunOutcome } from '../../../../../src/engine/events.ts'
import type { EnginePorts } from '../../../../../src/engine/ports.ts'
import { type RunState, replayRunEvents } from '../../../../../src/engine/state.ts'
import type { Action } from '../../../../../src/plan/actions.ts'
import type { Check } from '../../../../../src/plan/checks.ts'
import type { DcosPlan } from '../../../../../src/plan/dcos-plan.ts'
import { actionHandlers } from '../../../../../src/runs/actions.ts'
import { gateChecks } from '../../../../../src/runs/gates.ts'
import {
  type Json,
  type JsonObject,
  listAt,
  numberAt,
  objectAt,
  parseJson,
  textAt,
} from '../../../../lab/services/json.ts'
import { type BalancedServer, balancedServers, haproxyStats } from '../../../../lab/services/marathon-lb.ts'
import { fakeMarathon } from '../../../../utils/fake-apps.ts'
import { fakeContext } from '../../../../utils/fake-world.ts'
import { virtualClock } from '../../../engine/virtual-clock.ts'

const balancer = { id: '/marathon-lb', instances: 1, labels: { DCOS_PACKAGE_NAME: 'marathon-lb' } }

/** An app that can be deployed side by side; what `more` says differs. */
export const web = (more: JsonObject = {}) => ({
  id: '/shop/web',
  cmd: 'serve 1',
  instances: 3,
  healthChecks: [{ protocol: 'HTTP', path: '/' }],
  portDefinitions: [{ port: 10000 }],
  labels: { HAPROXY_GROUP: 'external', HAPROXY_DEPLOYMENT_GROUP: 'shop-web' },
  ...more,
})

export class BalancedCluster {
  readonly marathon
  readonly ctx: ClusterContext
  /** Instances that were stopped while they got traffic. */
  readonly cutOff: string[] = []
  /** The fewest instances that got traffic at any time. */
  fewest = Number.POSITIVE_INFINITY
  /** By the name of a server. */
  readonly connections = new Map<string, number>()
  processes = '12 7'
  /** Called after each change took effect, before it is answered. */
  changed: () => Promise<void> = async () => {}

  constructor(apps: readonly (JsonObject & { readonly id: string })[] = [web()]) {
    this.marathon = fakeMarathon([balancer, ...apps])
    this.marathon.deploymentsLast = 0
    const { ctx } = fakeContext({ masters: 1 })
    const { hosts } = ctx
    this.ctx = {
      ...ctx,
      hosts: {
        ...hosts,
        host: async name => {
          const host = await hosts.host(name)
          return { ...host, http: async request => (await this.#answer(name, request)) ?? host.http(request) }
        },
      },
    }
  }

  /** As Marathon-LB has them now. */
  get servers(): readonly BalancedServer[] {
    return balancedServers(this.#apps())
  }

  /** What runs, by id, without the balancer. */
  get running(): Readonly<Record<string, string>> {
    const apps = this.#apps().filter(({ id }) => id !== balancer.id)
    return Object.fromEntries(
      apps.map(app => [textAt(app, 'id'), `${textAt(app, 'cmd')} x${numberAt(app, 'instances')}`]),
    )
  }

  #apps(): readonly JsonObject[] {
    return [...this.marathon.apps.values()].map(app => withTasks(parseJson(JSON.stringify(app))))
  }

  async #answer(node: string, request: HttpRequest): Promise<ServiceResponse | undefined> {
    if (request.port === 9090 && node === 'a1') return text(this.#balancer(request.path))
    if (request.port !== 8080) return undefined
    if ((request.method ?? 'GET') === 'GET') return this.#told(request)
    const before = this.servers.filter(({ status }) => status === 'UP')
    const answer = this.marathon.answer(request)
    const now = this.servers
    this.cutOff.push(...before.filter(({ name }) => !now.some(server => server.name === name)).map(({ app }) => app))
    this.fewest = Math.min(this.fewest, now.filter(({ status }) => status === 'UP').length)
    await this.changed()
    return answer
  }

  /** An app with its tasks; everything else as the fake has it. */
  #told(request: HttpRequest): ServiceResponse {
    const answer = this.marathon.answer(request)
    const found = this.#apps().find(({ id }) => request.path === `/v2/apps${id}`)
    if (!found) return answer
    const app = objectAt(parseJson(answer.body.toString('utf8')), 'app')
    return json({ app: { ...app, tasks: listAt(found, 'tasks') } })
  }

  #balancer(path: string): string {
    return path === '/_haproxy_getpids' ? this.processes : haproxyStats(this.servers, this.connections)
  }
}

const text = (body: string): ServiceResponse => ({ status: 200, headers: {}, body: Buffer.from(body) })
const json = (body: Json): ServiceResponse => text(JSON.stringify(body))

/** A changed definition has other tasks; a scaled one keeps those that it had. */
function withTasks(app: Json): JsonObject {
  const { instances, version: _, ...rest } = objectAt({ app }, 'app')
  const name = textAt(rest, 'id')
  // The two versions must never get the same port, whatever their definitions are.
  const first = (name.endsWith('-next') ? 41000 : 31000) + (hash(JSON.stringify(rest)) % 1000) * 10
  const tasks = Array.from({ length: Number(instances ?? 1) }, (_each, index) => ({
    id: `${name}.${first + index}`,
    host: '127.0.0.21',
    slaveId: '68f22737-S0',
    ports: [first + index],
    state: 'TASK_RUNNING',
  }))
  return { ...objectAt({ app }, 'app'), tasks, tasksHealthy: tasks.length }
}

const hash = (value: string): number => [...value].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 1e9, 7)

/** What the journal holds outlives the machine. */
export class Machine<C extends Pick<BalancedCluster, 'ctx' | 'changed'> = BalancedCluster> {
  readonly disk: RunEvent[] = []
  readonly cluster: C
  /** How often it could have been killed. */
  points = 0
  /** Those right after something changed in Marathon. */
  effects: number[] = []

  constructor(cluster: C) {
    this.cluster = cluster
  }

  /** Runs the plan, or goes on with it. Killed at the point with this number, after which nothing of it happens. */
  async run(plan: DcosPlan, killedAt = Number.POSITIVE_INFINITY): Promise<RunOutcome | 'killed'> {
    return this.#until(killedAt, ports =>
      this.disk.length > 0 ? executeResumedRun(this.state, ports) : executePlan(plan, 'r1', ports),
    )
  }

  /** What the journal folds to. */
  get state(): RunState {
    const state = replayRunEvents(this.disk)
    if (!state) throw new Error('nothing was begun')
    return state
  }

  resume(killedAt = Number.POSITIVE_INFINITY): Promise<RunOutcome | 'killed'> {
    return this.#until(killedAt, ports => executeResumedRun(this.state, ports))
  }

  async #until(killedAt: number, go: (ports: EnginePorts<Action, Check, ClusterContext>) => Promise<RunOutcome>) {
    const killed = Promise.withResolvers<'killed'>()
    this.points = 0
    this.effects = []
    let isDead = false
    const point = async (): Promise<void> => {
      await turn()
      if (++this.points >= killedAt) isDead = true
      if (!isDead) return
      killed.resolve('killed')
      await new Promise(() => {})
    }
    this.cluster.changed = () => {
      this.effects.push(this.points + 1)
      return point()
    }
    return Promise.race([go(this.#ports(point)), killed.promise])
  }

  #ports(point: () => Promise<void>): EnginePorts<Action, Check, ClusterContext> {
    const never = new AbortController().signal
    return {
      processIdentity: { user: 'ann', host: 'control-1', pid: 7 },
      ctx: this.cluster.ctx,
      performers: actionHandlers,
      checkers: gateChecks,
      clock: virtualClock(),
      choose: async () => ({ wait: 'there is nothing to choose' }),
      journal: {
        append: async events => {
          this.disk.push(...events)
          await point()
        },
      },
      lock: { token: 1, lossSignal: never, assertHeld: async () => {} },
      interruption: { stop: never, detach: never },
      stepEnded: () => {},
      emit: () => {},
      lookingAt() {},
      rendererFailed: error => {
        throw error
      },
    }
  }
}
