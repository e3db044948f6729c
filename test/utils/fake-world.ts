// A fake world for tests of checks and actions: a cluster of fake nodes that is well until a test says otherwise. Nothing in it is a real service.
import { terminalReporter } from '../../src/cli/terminal-reporter.ts'
import { type ClusterFile, clusterFileSchema } from '../../src/cluster/config/schema.ts'
import type { ClusterContext, ClusterNode } from '../../src/cluster/context/cluster-context.ts'
import type { Store } from '../../src/store/store.ts'
import type { JsonObject } from '../lab/services/json.ts'
import { type FakeNode, fakeNode } from './fake-node.ts'
import { signingInTests } from './signing.ts'

/** An agent as the leading master lists it. */
interface FakeAgent {
  readonly name: string
  id: string
  hostname: string
  readonly address: string
  active: boolean
  /** After a change of leader Mesos may wait for it: then it stands in a list of its own. */
  awaited?: boolean
  drain?: 'DRAINING' | 'DRAINED'
  deactivated?: boolean
  /** Its `attributes` and `domain`. */
  placement?: JsonObject
  /** At runtime, as `/slaves` lists it. */
  reserved?: readonly JsonObject[]
}

export interface FakeTask {
  readonly id: string
  /** By default, its id. */
  readonly name?: string
  readonly slave_id: string
  state: string
  statuses?: readonly {
    readonly state: string
    readonly timestamp: number
    readonly healthy?: boolean
    readonly check_status?: JsonObject
  }[]
  /** One that Mesos runs. */
  readonly hasHealthCheck?: boolean
  readonly isDocker?: boolean
  readonly holds?: 'reservation' | 'volume'
  /** The id of its executor, which then has the volume. */
  readonly pod?: string
  /** Of a task that has ended: who still lists it, if not both. */
  knownTo?: 'master' | 'agent' | 'nobody'
}

interface FakeFramework {
  readonly id: string
  readonly name: string
  readonly roles: readonly string[]
  connected: boolean
  /** Removed since this master leads. */
  removed?: boolean
  readonly checkpoint?: boolean
  tasks?: number | readonly FakeTask[]
}

interface FakeApp {
  readonly id: string
  instances: number
  tasksRunning: number
  tasksUnhealthy: number
  tasksHealthy?: number
  readonly healthChecks?: readonly JsonObject[]
  lastTaskFailure?: JsonObject
  readonly labels?: Readonly<Record<string, string>>
}

interface FakeExhibitorRow {
  readonly hostname: string
  code: number
  description: string
  isLeader: boolean
}

export interface FakeCluster {
  readonly id: string
  findNode(address: string): FakeNode | undefined
  listMasters(): readonly FakeNode[]
  /** What Mesos lists; take one out and it is not registered any more. */
  readonly agents: FakeAgent[]
  unreachableAgents: number
  readonly frameworks: FakeFramework[]
  /** Ids under `unreachable` in the registry, and those under `gone`. */
  readonly lost: { readonly id: string; readonly since: string; readonly deactivated?: boolean }[]
  readonly gone: string[]
  /** The registry as the leading master tells it, if it matters: an answer for each question, the last again and again. */
  readonly registries: JsonObject[]
  /** The same of the overlay networks; none: they are switched off. */
  readonly overlays: JsonObject[]
  /** Addresses of machines that are down for maintenance. */
  readonly maintenance: string[]
  /** Addresses of machines in the maintenance schedule. */
  readonly scheduled: string[]
  readonly exhibitor: { rows: FakeExhibitorRow[]; rolling: boolean; hasPassword?: boolean }
  readonly marathon: {
    /** By address; undefined: none leads. */
    leader: string | undefined
    frameworkId: string | null
    version?: string
    /** As Mesos sees it. Unless said otherwise, it is connected and has the tasks that it counts. */
    inMesos?: { readonly connected?: boolean; readonly id?: string; readonly TASK_RUNNING?: number }
    apps: FakeApp[]
    /** As Marathon describes them; undefined: one so old that it has none. */
    pods?: readonly JsonObject[]
    readonly queue?: readonly JsonObject[]
    /** Gets the ids of the tasks that it is told to kill. */
    onKill?(taskIds: readonly string[]): void
    /** Returns whether an instance of the app waits in the queue. */
    resetDelay?(appId: string): boolean
    /** Returns the HTTP status with which a task answers, if anything listens there. */
    answerReadiness?(url: string): number | undefined
    /** In the root group, as written. */
    definitions: JsonObject[]
    deployments: {
      readonly id: string
      readonly affectedApps: readonly string[]
      readonly affectedPods?: readonly string[]
      readonly version?: string
    }[]
  }
}

export interface FakeContext extends FakeCluster {
  readonly ctx: ClusterContext
  readonly masters: readonly string[]
  /** @throws Error for a node that is not there */
  node(name: string): FakeNode
  agent(name: string): FakeAgent
  row(address: string): FakeExhibitorRow
  /** Makes these the leaders, and every master know it. */
  leaders(who: { readonly zookeeper?: string; readonly mesos?: string; readonly marathon?: string }): void
}

export interface Size {
  readonly masters?: number
  readonly agents?: number
  /** Parts of the cluster file that differ from its defaults. */
  readonly file?: Readonly<Record<string, unknown>>
  readonly store?: Store
}

const id = 'aa11bb22-0000-4000-8000-00000000cafe'

/** m1 leads all, unless said otherwise; agents are a1, a2, …, named by the cluster file. */
export function fakeContext({ masters = 3, agents = 3, file = {}, store }: Size = {}): FakeContext {
  const masterNodes = named('m', masters, 11, 'master')
  const agentNodes = named('a', agents, 21, 'agent')
  const cluster: FakeCluster = {
    id,
    findNode: address => [...nodes.values()].find(node => node.address === address),
    listMasters: () => masterNodes.map(({ name }) => node(name)),
    agents: agentNodes.map(({ name, address }, index) => ({
      name,
      address,
      id: `68f22737-S${index}`,
      hostname: address,
      active: true,
    })),
    unreachableAgents: 0,
    frameworks: [],
    lost: [],
    gone: [],
    registries: [],
    overlays: [],
    maintenance: [],
    scheduled: [],
    exhibitor: {
      rows: masterNodes.map(({ address }) => ({
        hostname: address,
        code: 3,
        description: 'serving',
        isLeader: false,
      })),
      rolling: false,
    },
    marathon: {
      leader: undefined,
      frameworkId: '68f22737-0001',
      apps: [{ id: '/web', instances: 3, tasksRunning: 3, tasksUnhealthy: 0 }],
      definitions: [],
      deployments: [],
    },
  }
  const nodes = new Map([...masterNodes, ...agentNodes].map(node => [node.name, fakeNode(cluster, node)]))
  const known = new Map<string, ClusterNode>(masterNodes.map(node => [node.name, node]))
  const node = (name: string) => found(nodes.get(name), name)
  const fake: FakeContext = {
    ...cluster,
    get unreachableAgents() {
      return cluster.unreachableAgents
    },
    set unreachableAgents(count) {
      cluster.unreachableAgents = count
    },
    ctx: {
      file: fileOf(masterNodes, agentNodes, file),
      nodes: known,
      hosts: {
        host: async name => node(name).host,
        close: async () => {},
      },
      cache: new Map(),
      addAgents(more) {
        for (const { name, address } of more) if (!known.has(name)) known.set(name, { name, address, role: 'agent' })
      },
      async store() {
        return found(store, 'store')
      },
      signing: signingInTests,
      reporter: terminalReporter,
      close: async () => {},
    },
    masters: masterNodes.map(({ name }) => name),
    node,
    agent: name =>
      found(
        cluster.agents.find(agent => agent.name === name),
        name,
      ),
    row: address =>
      found(
        cluster.exhibitor.rows.find(({ hostname }) => hostname === address),
        address,
      ),
    leaders({ zookeeper = 'm1', mesos = 'm1', marathon = 'm1' }) {
      cluster.marathon.leader = node(marathon).address
      for (const { name, address } of masterNodes) {
        const master = node(name)
        master.zookeeper = name !== zookeeper ? 'follower' : masters === 1 ? 'standalone' : 'leader'
        master.mesos = name === mesos ? 'leading' : 'standby'
        master.namesLeader = node(mesos).address
        fake.row(address).isLeader = name === zookeeper
      }
    },
  }
  fake.leaders({})
  for (const { name } of masterNodes) node(name).logMembers = masters
  return fake
}

/** 127.0.0.21, … 127.0.0.255, 127.0.1.0, … */
const addressAt = (number: number): string => `127.0.${Math.floor(number / 256)}.${number % 256}`

const named = (letter: string, amount: number, first: number, role: ClusterNode['role']): readonly ClusterNode[] =>
  Array.from({ length: amount }, (_, index) => ({
    name: `${letter}${index + 1}`,
    address: addressAt(first + index),
    role,
  }))

const fileOf = (
  masters: readonly ClusterNode[],
  agents: readonly ClusterNode[],
  more: Readonly<Record<string, unknown>>,
): ClusterFile =>
  clusterFileSchema.parse({
    cluster: { name: 'orchard', id },
    masters: masters.map(({ name, address }) => ({ name, address })),
    nodes: Object.fromEntries(agents.map(({ name, address }) => [address, { name }])),
    ssh: {},
    ...more,
  })

function found<T>(it: T | undefined, name: string): T {
  if (it === undefined) throw new Error(`there is no ${name} in this fake world`)
  return it
}
