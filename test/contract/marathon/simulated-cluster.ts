// The lab's simulated Marathon in this process, on five agents and with a clock of its own.
import { onTestFinished, vi } from 'vitest'
import type { Json, JsonObject } from '../../lab/services/json.ts'
import type { ClusterReport, FromFramework, Offer, Operation } from '../../lab/services/lab-messages.ts'
import { MarathonInstances } from '../../lab/services/marathon-instances.ts'
import { MarathonState } from '../../lab/services/marathon-state.ts'
import type { Storage } from '../../lab/services/marathon-store.ts'
import { hasEnded, type Task } from '../../lab/services/mesos-model.ts'
import { asOperatorCall, offersOf, reservedAfter, reservingRequest } from '../../lab/services/mesos-reservations.ts'
import { beginKill, findDueEnd, startTask } from '../../lab/services/mesos-tasks.ts'
import { SimulatedMarathon } from '../../unit/clients/marathon/in-process.ts'
import { recordedSettings } from '../../unit/clients/marathon/recordings.ts'
import type { Agent, Cluster } from './cluster.ts'

const localRegion = 'north'
const roundMs = 250

const agents: readonly Agent[] = [
  { fields: { '@region': 'north', '@zone': 'north-1', rack: 'left' }, gpus: 0 },
  { fields: { '@region': 'north', '@zone': 'north-1', rack: 'left' }, gpus: 0 },
  { fields: { '@region': 'north', '@zone': 'north-2', rack: 'right' }, gpus: 0 },
  { fields: { '@region': 'north', '@zone': 'north-2' }, gpus: 1 },
  { fields: { '@region': 'south', '@zone': 'south-1' }, gpus: 0 },
].map(({ fields, gpus }, index) => {
  const host = `127.0.0.${21 + index}`
  return { host, fields: { ...fields, hostname: host }, gpus, isRemote: fields['@region'] !== localRegion }
})

export class SimulatedCluster implements Cluster {
  readonly agents = agents
  readonly #storage = makeStorage()
  /** By the agent's id, which is its host. */
  readonly #reserved = new Map<string, readonly JsonObject[]>()
  #leader!: { marathon: SimulatedMarathon; instances: MarathonInstances }
  /** With those that have ended. */
  #tasks: readonly Task[] = []

  static async start(): Promise<SimulatedCluster> {
    vi.useFakeTimers({ toFake: ['Date'], now: new Date('2027-01-04T12:00:00Z') })
    onTestFinished(() => void vi.useRealTimers())

    const cluster = new SimulatedCluster()
    await cluster.#elect()
    return cluster
  }

  async call(method: string, path: string, body?: unknown): Promise<{ status: number; answer: Json }> {
    if (method !== 'DELETE' || path !== '/v2/leader') return this.#leader.marathon.call(method, path, body)
    await this.#elect()
    return { status: 200, answer: {} }
  }

  async pass(ms: number): Promise<void> {
    for (let passedMs = 0; passedMs < ms; passedMs += roundMs) {
      vi.setSystemTime(Date.now() + roundMs)
      this.#tasks = this.#tasks.map(endIfDue)
      await this.#leader.instances.reconcile(this.#report(), message => this.#obey(message))
    }
  }

  /** The new leader knows only what is stored. */
  async #elect(): Promise<void> {
    const state = await MarathonState.load(this.#storage, recordedSettings, () => 0)
    const instances = new MarathonInstances(this.#storage, state)
    await instances.load()
    this.#leader = { marathon: new SimulatedMarathon(recordedSettings, state), instances }
  }

  #report(): ClusterReport {
    return {
      kind: 'cluster',
      frameworkId: 'marathon',
      attributes: Object.fromEntries(agents.map(({ host, fields }) => [host, fields])),
      region: localRegion,
      registered: agents.map(({ host }) => host),
      awaited: [],
      gone: [],
      offers: agents.flatMap(agent => this.#listOffers(agent)),
      tasks: this.#tasks,
      starting: [],
    }
  }

  #listOffers({ host, gpus }: Agent): readonly Offer[] {
    const own = this.#tasks.filter(task => task.agentId === host && !hasEnded(task))
    const freeGpus = own.reduce((left, task) => left - (task.gpus ?? 0), gpus)
    const info = { id: host, hostname: host, cpus: 4, mem: 2048, disk: 4096 }
    return offersOf({ info, reserved: this.#reserved.get(host) ?? [] }, own).map(offer => ({
      ...offer,
      gpus: freeGpus,
    }))
  }

  #operate(agentId: string, operation: Operation): void {
    const [type, call] = asOperatorCall(agentId, operation)
    const { resources } = reservingRequest(type, call)
    this.#reserved.set(agentId, reservedAfter(this.#reserved.get(agentId) ?? [], type, resources))
  }

  #obey(message: FromFramework): void {
    if (message.kind === 'operate')
      for (const operation of message.operations) this.#operate(message.agentId, operation)
    if (message.kind === 'launch')
      this.#tasks = [
        ...this.#tasks,
        startTask(message, { frameworkId: 'marathon', role: '*', address: message.agentId }),
      ]
    if (message.kind === 'kill')
      this.#tasks = this.#tasks.map(task => (task.id === message.taskId && !hasEnded(task) ? beginKill(task) : task))
  }
}

function endIfDue(task: Task): Task {
  const state = hasEnded(task) ? undefined : findDueEnd(task)
  return state ? { ...task, state, endedAt: Date.now() / 1000 } : task
}

/** Stands for ZooKeeper. */
function makeStorage(): Storage {
  const znodes = new Map<string, Buffer>()
  const readIfThere = async (path: string, encoding?: BufferEncoding) => znodes.get(path)?.toString(encoding)

  return {
    readIfThere,
    read: async path => (await readIfThere(path)) ?? '',
    write: async (path, data) => void znodes.set(path, Buffer.from(data)),
    ensure: async (path, data = '') => void znodes.getOrInsert(path, Buffer.from(data)),
    remove: async path => void znodes.delete(path),
    children: async path => {
      const below = [...znodes.keys()].filter(each => each.startsWith(`${path}/`))
      return [...new Set(below.map(each => each.slice(path.length + 1).replace(/\/.*/, '')))]
    },
  }
}
