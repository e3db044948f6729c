// One app on the Marathon under test: the lab's simulation, or the one at MARATHON_URL. It is deleted when its test ends.
import { randomUUID } from 'node:crypto'
import { expect, onTestFinished } from 'vitest'
import { type Json, listAt, textAt } from '../../lab/services/json.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import type { Agent, Cluster } from './cluster.ts'
import { connectToCluster } from './real-cluster.ts'
import { SimulatedCluster } from './simulated-cluster.ts'

const { MARATHON_URL, MESOS_URL } = process.env
const pollMs = 250

export const isSimulated = !MARATHON_URL

export async function openCluster(): Promise<Cluster> {
  if (!MARATHON_URL) return SimulatedCluster.start()
  if (!MESOS_URL) throw new Error('MARATHON_URL needs MESOS_URL, the address of the leading Mesos master.')
  return connectToCluster(MARATHON_URL, MESOS_URL)
}

/** Those that take any app. */
export const listOrdinaryAgents = ({ agents }: Cluster): readonly Agent[] =>
  agents.filter(({ gpus, isRemote }) => gpus === 0 && !isRemote)

export const onlyOn = (...agents: readonly Agent[]): readonly string[] => [
  'hostname',
  'LIKE',
  agents.map(({ host }) => host.replaceAll('.', '\\.')).join('|'),
]

/** Perl is on nearly every host. The simulation runs no program, and reads only the time from this command. */
export const serveAfter = (seconds: number): string =>
  `sleep ${seconds}; exec perl -MIO::Socket::INET -e '$SIG{PIPE} = "IGNORE";` +
  ' $server = IO::Socket::INET->new(LocalPort => $ENV{PORT0}, Listen => 9, ReuseAddr => 1) or die;' +
  ' while ($client = $server->accept) { while (<$client>) { last if /^\\r?$/ }' +
  ` print $client "HTTP/1.0 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n"; close $client }'`

export const withVolume = {
  container: { type: 'MESOS', volumes: [{ containerPath: 'data', mode: 'RW', persistent: { size: 20 } }] },
}

type HealthResult = { readonly alive: boolean; readonly instanceId: string; readonly lastSuccess?: string }

export type Task = {
  readonly id: string
  readonly state: string
  readonly host: string
  readonly ports: readonly number[]
  readonly version?: string
  readonly startedAt?: string
  readonly zone?: string
  readonly region?: string
  readonly healthCheckResults?: readonly HealthResult[]
}

/** An app as `/v2/apps` shows it. */
export type AppView = {
  readonly version: string
  readonly instances: number
  readonly tasks: readonly Task[]
  readonly tasksRunning: number
  readonly tasksHealthy: number
  readonly tasksUnhealthy: number
  readonly deployments: readonly { readonly id: string }[]
  readonly readinessCheckResults: readonly { readonly taskId: string; readonly ready: boolean }[]
}

type QueueEntry = {
  readonly count: number
  readonly delay: { readonly overdue: boolean }
  readonly processedOffersSummary: {
    readonly rejectSummaryLastOffers: readonly { reason: string; declined: number; processed: number }[]
  }
}

export const listRunning = ({ tasks }: AppView): readonly Task[] =>
  tasks.filter(({ state }) => state === 'TASK_RUNNING')

export class AppUnderTest {
  readonly id = `/dcosctl-contract-${randomUUID().slice(0, 8)}`
  readonly #cluster: Cluster

  private constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Does not wait for the deployment. */
  static async create(cluster: Cluster, definition: object): Promise<AppUnderTest> {
    const app = new AppUnderTest(cluster)
    onTestFinished(() => app.remove())
    await app.put({ cmd: 'sleep 100000', cpus: 0.01, mem: 32, ...definition })
    return app
  }

  /** Returns the id of the deployment. */
  async put(changes: object, query = ''): Promise<string> {
    return textAt(await this.#ask('PUT', `/v2/apps${this.id}${query}`, changes), 'deploymentId')
  }

  async kill({ id }: Task): Promise<void> {
    await this.#ask('POST', '/v2/tasks/delete', { ids: [id] })
  }

  async remove(): Promise<void> {
    await this.#cluster.call('DELETE', `/v2/apps${this.id}?force=true`)
  }

  async read(): Promise<AppView> {
    const embeds = ['tasks', 'counts', 'deployments', 'readiness'].map(name => `embed=apps.${name}`).join('&')
    const apps = listAt(await this.#ask('GET', `/v2/apps?id=${this.id}&${embeds}`), 'apps')
    return Object(apps.find(app => textAt(app, 'id') === this.id))
  }

  async readQueue(): Promise<QueueEntry | undefined> {
    const entries = listAt(await this.#ask('GET', '/v2/queue'), 'queue').map(Object)
    return entries.find(({ app }) => app?.id === this.id)
  }

  until(isReached: (app: AppView) => boolean): Promise<AppView> {
    return this.#poll(() => this.read(), isReached)
  }

  /** Returns the running tasks. */
  async untilDeployed(): Promise<readonly Task[]> {
    return listRunning(await this.until(({ deployments }) => deployments.length === 0))
  }

  /** Returns the app once the instance of that task runs another one, and that task. */
  async untilReplaced(old: Task): Promise<{ app: AppView; replacement: Task }> {
    const isReplacement = ({ id }: Task) => id !== old.id && instanceIdOf(id) === instanceIdOf(old.id)
    const app = await this.until(view => listRunning(view).some(isReplacement))
    return { app, replacement: Object(app.tasks.find(isReplacement)) }
  }

  /** Waits until a task has failed, and the next one is delayed. */
  async untilDelayed(): Promise<AppView> {
    const { app } = await this.#poll(
      async () => ({ entry: await this.readQueue(), app: await this.read() }),
      ({ entry, app }) => entry?.delay.overdue === false && app.tasks[0]?.state === 'TASK_FAILED',
    )
    return app
  }

  /** Waits until every agent's offer was declined, and all tasks that found a place run. */
  async untilStuck(): Promise<{ running: readonly Task[]; waiting: number; reasons: Record<string, number> }> {
    const getSteps = (entry?: QueueEntry) => entry?.processedOffersSummary.rejectSummaryLastOffers ?? []
    const { app, entry } = await this.#poll(
      async () => ({ entry: await this.readQueue(), app: await this.read() }),
      ({ entry, app }) =>
        (getSteps(entry)[0]?.processed ?? 0) >= this.#cluster.agents.length &&
        app.tasksRunning === app.tasks.length &&
        app.tasksRunning + (entry?.count ?? 0) === app.instances,
    )

    const declining = getSteps(entry).filter(({ declined }) => declined > 0)
    const reasons = Object.fromEntries(declining.map(({ reason, declined }) => [reason, declined]))
    return { running: listRunning(app), waiting: entry?.count ?? 0, reasons }
  }

  async #poll<T>(look: () => Promise<T>, isReached: (seen: T) => boolean): Promise<T> {
    for (let waitedMs = 0; ; waitedMs += pollMs) {
      const seen = await look()
      if (isReached(seen)) return seen
      if (waitedMs > hangLimitMs) throw new Error(`${this.id} never got there. Last seen: ${JSON.stringify(seen)}`)
      await this.#cluster.pass(pollMs)
    }
  }

  async #ask(method: string, path: string, body?: object): Promise<Json> {
    const { status, answer } = await this.#cluster.call(method, path, body)
    expect(status, JSON.stringify(answer)).toBeLessThan(300)
    return answer
  }
}

export const instanceIdOf = (taskId: string): string => taskId.replace(/\._app\.\d+$/, '')

/** For apps with one instance. */
export function getOnly<T>(all: readonly T[] = []): T {
  expect(all).toHaveLength(1)
  return all[0] as T
}
