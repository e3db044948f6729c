// The znodes of a simulated SDK scheduler. It reads them once, and from then on only writes.
// Rules: mesosphere/dcos-commons PersisterCache, CuratorLocker, StateStore. Field numbers: apache/mesos mesos.proto.
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { JsonObject } from './json.ts'
import { choice, decode, encode, type MessageType, many, message, one } from './protobuf.ts'
import { ZookeeperSession } from './zookeeper-session.ts'

const of = (fields: MessageType['fields']) => () => message(fields)
const id = of({ value: one(1, 'string') })
const labels = of({ labels: many(1, of({ key: one(1, 'string'), value: one(2, 'string') })) })
const command = of({ value: one(3, 'string') })
const checkType = one(1, choice({ COMMAND: 1 }))
const resource = of({
  name: one(1, 'string'),
  type: one(2, choice({ SCALAR: 0 })),
  scalar: one(3, of({ value: one(1, 'double') })),
  disk: one(
    7,
    of({
      persistence: one(1, of({ id: one(1, 'string'), principal: one(2, 'string') })),
      volume: one(2, of({ container_path: one(1, 'string'), mode: one(3, choice({ RW: 1 })) })),
    }),
  ),
  reservations: many(
    13,
    of({
      principal: one(1, 'string'),
      labels: one(2, labels),
      role: one(3, 'string'),
      type: one(4, choice({ DYNAMIC: 2 })),
    }),
  ),
})
const executor = of({
  executor_id: one(1, id),
  resources: many(5, resource),
  framework_id: one(8, id),
  name: one(9, 'string'),
  labels: one(14, labels),
  type: one(15, choice({ DEFAULT: 1 })),
})
const check = of({
  type: checkType,
  command: one(2, of({ command: one(1, command) })),
  delay_seconds: one(4, 'double'),
  interval_seconds: one(5, 'double'),
})
const states =
  'STARTING RUNNING FINISHED FAILED KILLED LOST STAGING ERROR KILLING DROPPED UNREACHABLE GONE GONE_BY_OPERATOR UNKNOWN'

/** By the name of the znode. */
export const sdkMessages = {
  FrameworkID: id(),
  TaskInfo: message({
    name: one(1, 'string'),
    task_id: one(2, id),
    agent_id: one(3, id),
    resources: many(4, resource),
    executor: one(5, executor),
    command: one(7, command),
    labels: one(10, labels),
    check: one(13, check),
  }),
  TaskStatus: message({
    task_id: one(1, id),
    state: one(2, choice(Object.fromEntries(states.split(' ').map((name, number) => [`TASK_${name}`, number])))),
    agent_id: one(5, id),
    timestamp: one(6, 'double'),
    check_status: one(15, of({ type: checkType, command: one(2, of({ exit_code: one(1, 'uint32') })) })),
  }),
}
type MessageName = keyof typeof sdkMessages

/** For the lock, and for a ZooKeeper that does not answer. */
const patienceMs = 30_000

export class SdkStore {
  readonly #root: string
  readonly #connect: () => ZookeeperSession
  /** By the path below the root. */
  readonly #cache = new Map<string, Buffer>()
  #session: ZookeeperSession

  constructor(service: string, servers: readonly string[], sessionTimeoutMs: number) {
    this.#root = `/dcos-service-${service.replaceAll('/', '__')}`
    // With its session it loses its lease, and goes on without.
    this.#connect = () =>
      new ZookeeperSession(servers, sessionTimeoutMs).once('expired', () => {
        this.#session = this.#connect()
      })
    this.#session = this.#connect()
  }

  get session(): ZookeeperSession {
    return this.#session
  }

  /** Throws if another scheduler keeps the lock. */
  async lockAndLoad(address: string): Promise<void> {
    const leases = `${this.#root}/lock/leases`
    await this.#retry(async session => {
      await session.ensure(`${this.#root}/lock/locks`)
      await session.ensure(leases)
      const own = await session.create(`${leases}/_c_${randomUUID()}-lease-`, address, 'ephemeral-sequential')
      if ((await session.children(leases)).length === 1) return
      await session.remove(own)
      throw new Error(`Another scheduler has the lock ${leases}`)
    })
    const paths = (await this.#session.children(this.#root)).filter(name => name !== 'lock')
    for (const path of paths) {
      this.#cache.set(path, Buffer.from(await this.#session.read(`${this.#root}/${path}`, 'base64'), 'base64'))
      paths.push(...(await this.#session.children(`${this.#root}/${path}`)).map(name => `${path}/${name}`))
    }
  }

  text(path: string): string {
    return this.#cache.get(path)?.toString() ?? ''
  }

  message(path: string, name: MessageName): JsonObject | undefined {
    const data = this.#cache.get(path)
    return data && decode(sdkMessages[name], data)
  }

  listTaskNames(): readonly string[] {
    return [...this.#cache.keys()].flatMap(path => /^Tasks\/([^/]+)\/TaskInfo$/.exec(path)?.[1] ?? [])
  }

  async write(path: string, data: string | Buffer): Promise<void> {
    await this.#retry(async session => {
      await session.ensure(`${this.#root}/${path}`, data)
      await session.write(`${this.#root}/${path}`, data)
    })
    this.#cache.set(path, Buffer.from(data))
  }

  writeMessage(path: string, name: MessageName, value: JsonObject): Promise<void> {
    return this.write(path, encode(sdkMessages[name], value))
  }

  /** With all that is below it. */
  async remove(path: string): Promise<void> {
    const removeTree = async (session: ZookeeperSession, top: string): Promise<void> => {
      if ((await session.readIfThere(top)) === undefined) return
      for (const name of await session.children(top)) await removeTree(session, `${top}/${name}`)
      await session.remove(top)
    }
    await this.#retry(session => removeTree(session, `${this.#root}/${path}`))
    for (const each of this.#cache.keys()) if (`${each}/`.startsWith(`${path}/`)) this.#cache.delete(each)
  }

  async #retry(work: (session: ZookeeperSession) => Promise<void>): Promise<void> {
    for (const deadline = Date.now() + patienceMs; ; await sleep(250)) {
      try {
        return await work(this.#session)
      } catch (error) {
        if (Date.now() > deadline) throw error
      }
    }
  }
}
