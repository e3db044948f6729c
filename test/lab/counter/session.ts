// A ZooKeeper session that moves from server to server.
// Wire format: apache/zookeeper zookeeper-jute/src/main/resources/zookeeper.jute.
import { connect, type Socket } from 'node:net'
import { bool, bytes, int, long, Reader, text } from '../services/jute.ts'

const sessionTimeoutMs = 30_000
/** A server that says nothing for so long is left, in time to keep the session. */
const silenceMs = 8000
const createOp = 1
const openAcl = [int(1), int(31), text('world'), text('anyone')]
const errors = { connectionLoss: -4, nodeExists: -110, sessionExpired: -112, sessionMoved: -118 }

export class DisconnectedError extends Error {}

/** One request at a time. */
export class Session {
  #socket: Socket | undefined
  #answer: PromiseWithResolvers<Reader> | undefined
  #id = 0n
  #password: Buffer = Buffer.alloc(16)
  #lastZxid = 0n
  #xid = 0

  /** Returns false if the server says that the session has expired. Throws `DisconnectedError`. */
  async connect(host: string, port: number): Promise<boolean> {
    this.#open(host, port)
    const request = [int(0), long(this.#lastZxid), int(sessionTimeoutMs), long(this.#id), bytes(this.#password)]
    const answer = await this.#send([...request, bool(false)])
    const [_protocol, timeoutMs] = [answer.int(), answer.int()]
    this.#id = answer.long()
    this.#password = answer.bytes()
    return timeoutMs > 0
  }

  /** Returns false if it exists already. Throws `DisconnectedError`. */
  async create(path: string): Promise<boolean> {
    const answer = await this.#send([int(++this.#xid), int(createOp), text(path), text(''), ...openAcl, int(0)])
    const [_xid, zxid, code] = [answer.int(), answer.long(), answer.int()]
    if (zxid > this.#lastZxid) this.#lastZxid = zxid
    if (code === 0 || code === errors.nodeExists) return code === 0
    if (Object.values(errors).includes(code)) throw new DisconnectedError()
    throw new Error(`ZooKeeper answered the creation of ${path} with error ${code}`)
  }

  #open(host: string, port: number): void {
    this.#socket?.destroy()
    const socket = connect({ host, port, noDelay: true, timeout: silenceMs })
    this.#socket = socket
    let received = Buffer.alloc(0)
    socket.on('timeout', () => socket.destroy())
    socket.on('error', () => undefined) // 'close' follows.
    socket.on('close', () => socket === this.#socket && this.#answer?.reject(new DisconnectedError()))
    socket.on('data', (data: Buffer) => {
      received = Buffer.concat([received, data])
      if (received.length < 4 || received.length < 4 + received.readInt32BE()) return
      this.#answer?.resolve(new Reader(received.subarray(4)))
      received = Buffer.alloc(0)
    })
  }

  #send(parts: readonly Buffer[]): Promise<Reader> {
    if (!this.#socket || this.#socket.destroyed) throw new DisconnectedError()
    this.#answer = Promise.withResolvers<Reader>()
    this.#socket.write(bytes(Buffer.concat(parts)))
    return this.#answer.promise
  }
}
