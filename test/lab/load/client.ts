// One connection to ZooKeeper that tells the zxid of each write. It never retries.
// Wire format: apache/zookeeper zookeeper-jute/src/main/resources/zookeeper.jute.
import { connect, type Socket } from 'node:net'
import { bool, bytes, int, long, Reader, text } from '../services/jute.ts'
import { type Acl, type Change, credentials, type Transaction, type Znode } from './record.ts'

const ops = {
  create: 1,
  delete: 2,
  getData: 4,
  set: 5,
  getAcl: 6,
  setAcl: 7,
  getChildren: 8,
  sync: 9,
  multi: 14,
  create2: 15,
  createContainer: 19,
  createTtl: 21,
  auth: 100,
  close: -11,
}
/** CreateMode.java. */
const modes = { persistent: 0, ephemeral: 1, container: 4, ttl: 5 }
const sequentialMode = 2
const createOps = { persistent: ops.create, ephemeral: ops.create, container: ops.createContainer, ttl: ops.createTtl }
const anyVersion = int(-1)
const statBytes = 68
const sessionMs = 30_000
const overdueMs = 5000
const ttlMs = 86_400_000n

export class Client {
  readonly #socket: Socket
  readonly #waiting: PromiseWithResolvers<Reader>[] = []
  readonly #openedAt = performance.now()
  #received = Buffer.alloc(0)
  #xid = 0

  static async open(host: string, port: number): Promise<Client> {
    const client = new Client(connect({ host, port, noDelay: true, timeout: overdueMs }))
    client.#socket.on('timeout', () => client.#waiting.length > 0 && Client.#wakeServer(host, port).catch(() => {}))
    await client.#createSession()
    await client.#ask(ops.auth, [int(0), text('digest'), text(credentials)])
    await client.#ask(ops.sync, [text('/')])
    return client
  }

  /**
   * A server from 3.6.0 to 3.8.0, such as Debian 12's, can overlook a commit until its next request comes
   * (ZOOKEEPER-4537). With no other client, that is when the session expires.
   */
  static async #wakeServer(host: string, port: number): Promise<void> {
    const other = new Client(connect({ host, port }))
    await other.#createSession()
    await other.close()
  }

  private constructor(socket: Socket) {
    this.#socket = socket
    socket.on('data', (data: Buffer) => this.#receive(data))
    socket.on('error', () => undefined) // 'close' follows.
    socket.on('close', () => {
      for (const { reject } of this.#waiting.splice(0)) reject(this.#describeClose())
    })
  }

  /** Several changes are one multi. In the result, sequential znodes have their whole names. */
  async write(changes: readonly Change[]): Promise<Transaction> {
    const requests = changes.map(requestOf)
    const single = requests.length === 1 ? requests[0] : undefined
    const { zxid, body } = await this.#ask(...(single ?? multiOf(requests)))
    const done = changes.map(change => {
      if (!single && body.raw(9).readInt32BE() === -1) throw new Error('ZooKeeper refused a multi')
      if (change.op === 'set') body.raw(statBytes)
      if (change.op !== 'create') return change
      const path = body.text()
      if (change.withStat) body.raw(statBytes)
      return { ...change, path }
    })
    return { zxid, changes: done }
  }

  async children(path: string): Promise<readonly string[]> {
    const { body } = await this.#ask(ops.getChildren, [text(path), bool(false)])
    return Array.from({ length: body.int() }, () => `${path === '/' ? '' : path}/${body.text()}`)
  }

  async read(path: string): Promise<Znode> {
    const [{ body }, { body: list }] = await Promise.all([
      this.#ask(ops.getData, [text(path), bool(false)]),
      this.#ask(ops.getAcl, [text(path)]),
    ])
    const acl = Array.from({ length: list.int() }, () => ({ perms: list.int(), scheme: list.text(), id: list.text() }))
    const data = body.text()
    const [czxid, mzxid, _times] = [Number(body.long()), Number(body.long()), body.raw(16)]
    const [version, cversion, aversion] = [body.int(), body.int(), body.int()]
    const [owner, _length, children] = [body.long(), body.int(), body.int()]
    // cversion counts the children that were created, and once more those that were deleted.
    const counter = (cversion + children) / 2
    return { data, acl, kind: owner === 0n ? 'persistent' : 'ephemeral', counter, version, aversion, czxid, mzxid }
  }

  /** Returns the zxid at which its ephemeral znodes went. */
  async close(): Promise<number> {
    const { zxid } = await this.#ask(ops.close, [])
    this.#socket.destroy()
    return zxid
  }

  async #createSession(): Promise<void> {
    await this.#send([int(0), long(0n), int(sessionMs), long(0n), bytes(Buffer.alloc(16)), bool(false)])
  }

  async #ask(op: number, parts: readonly Buffer[]): Promise<{ zxid: number; body: Reader }> {
    const body = await this.#send([int(++this.#xid), int(op), ...parts])
    const [_xid, zxid, code] = [body.int(), Number(body.long()), body.int()]
    if (code !== 0) throw new Error(`ZooKeeper answered operation ${op} with error ${code}`)
    return { zxid, body }
  }

  #send(parts: readonly Buffer[]): Promise<Reader> {
    if (this.#socket.destroyed) throw this.#describeClose()
    const answer = Promise.withResolvers<Reader>()
    this.#waiting.push(answer)
    this.#socket.write(bytes(Buffer.concat(parts)))
    return answer.promise
  }

  #describeClose(): Error {
    const when = `after ${this.#xid} requests and ${Math.round(performance.now() - this.#openedAt)} ms`
    return new Error(`ZooKeeper closed the connection ${when}`, { cause: this.#socket.errored })
  }

  /** Answers come in the order of the requests. */
  #receive(data: Buffer): void {
    this.#received = Buffer.concat([this.#received, data])
    while (this.#received.length >= 4 && this.#received.length >= 4 + this.#received.readInt32BE()) {
      const end = 4 + this.#received.readInt32BE()
      this.#waiting.shift()?.resolve(new Reader(this.#received.subarray(4, end)))
      this.#received = this.#received.subarray(end)
    }
  }
}

type Request = readonly [op: number, parts: readonly Buffer[]]

const aclOf = (acl: Acl) => [
  int(acl.length),
  ...acl.flatMap(({ perms, scheme, id }) => [int(perms), text(scheme), text(id)]),
]

function requestOf(change: Change): Request {
  const path = text(change.path)
  switch (change.op) {
    case 'create': {
      const { data, acl, kind, sequential } = change
      const mode = int(modes[kind] + (sequential ? sequentialMode : 0))
      return [
        change.withStat ? ops.create2 : createOps[kind],
        [path, text(data), ...aclOf(acl), mode, ...(kind === 'ttl' ? [long(ttlMs)] : [])],
      ]
    }
    case 'set':
      return [ops.set, [path, text(change.data), anyVersion]]
    case 'setAcl':
      return [ops.setAcl, [path, ...aclOf(change.acl), anyVersion]]
    case 'delete':
      return [ops.delete, [path, anyVersion]]
  }
}

const multiOf = (requests: readonly Request[]): Request => [
  ops.multi,
  [...requests.flatMap(([op, parts]) => [int(op), bool(false), int(-1), ...parts]), int(-1), bool(true), int(-1)],
]
