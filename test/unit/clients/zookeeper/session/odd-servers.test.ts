// Servers that are silent, talk nonsense or leave in the middle: each is left for the next one, and all is said in the error.
// @module-tag slow
import { connect, createServer, type Server, type Socket } from 'node:net'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { SessionState } from '../../../../../src/clients/zookeeper/session/connection.ts'
import {
  NoZookeeperServerError,
  SessionExpiredError,
  ZookeeperConnectionLostError,
} from '../../../../../src/clients/zookeeper/session/errors.ts'
import { openZookeeperSession, type ZookeeperSession } from '../../../../../src/clients/zookeeper/session/session.ts'
import { thrownBy, until } from '../until.ts'

const timeoutMs = 3000

// Time passes only when a test says so. Sockets are real.
const clock = { monotonic: () => Date.now() }
beforeEach(
  () => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'] }),
)

/** Returns the milliseconds that had to pass. */
async function advanceUntil(isDone: () => boolean): Promise<number> {
  let elapsedMs = 0
  for (; !isDone() && elapsedMs < 2 * timeoutMs; elapsedMs += 10) await vi.advanceTimersByTimeAsync(10)
  return elapsedMs
}

const servers: Server[] = []
const sessions: ZookeeperSession[] = []
const sockets: Socket[] = []
afterEach(() => {
  for (const session of sessions.splice(0)) session.detach()
  for (const socket of sockets.splice(0)) socket.destroy()
  for (const server of servers.splice(0)) server.close()
  vi.useRealTimers()
})

type Behaviour = (chunk: Buffer, socket: Socket, count: number) => void

async function server(name: string, behave: Behaviour) {
  const listening = createServer(socket => {
    let count = 0
    sockets.push(socket)
    socket.on('error', () => {})
    socket.on('data', (chunk: Buffer) => behave(chunk, socket, count++))
  })
  servers.push(listening)
  await new Promise<void>(resolve => listening.listen(0, '127.0.0.1', resolve))
  const address = listening.address()
  if (address === null || typeof address === 'string') throw new Error('no port')
  return {
    name,
    connect: vi.fn(async () => {
      const socket = connect(address.port, '127.0.0.1')
      sockets.push(socket)
      await new Promise(resolve => socket.once('connect', resolve))
      return socket
    }),
  }
}

/** A handshake answered with a session of so many milliseconds; 0 means expired. */
function grant(timeoutMs: number): Buffer {
  const bytes = Buffer.alloc(41)
  bytes.writeInt32BE(37, 0)
  bytes.writeInt32BE(timeoutMs, 8)
  bytes.writeBigUInt64BE(timeoutMs > 0 ? 7n : 0n, 12)
  bytes.writeInt32BE(16, 20)
  return bytes
}

/** Answers every request with "no such znode", which needs no body. */
function refuse(chunk: Buffer, socket: Socket): void {
  const reply = Buffer.alloc(20)
  reply.writeInt32BE(16, 0)
  reply.writeInt32BE(chunk.readInt32BE(4), 4)
  reply.writeInt32BE(-101, 16)
  socket.write(reply)
}

const willing: Behaviour = (chunk, socket, count) =>
  count === 0 ? socket.write(grant(timeoutMs)) : refuse(chunk, socket)

async function open(
  endpoints: Parameters<typeof openZookeeperSession>[0]['endpoints'],
  more: { resume?: ZookeeperSession['credentials'] } = {},
) {
  const states: SessionState[] = []
  const session = await openZookeeperSession({ endpoints, timeoutMs, clock, ...more })
  session.listen(state => states.push(state))
  sessions.push(session)
  return { session, states }
}

test('a server that takes the connection and says nothing is left for the next one', async () => {
  const greeted = Promise.withResolvers<void>()
  const m2 = await server('m2', willing)
  const opening = open([await server('m1', () => greeted.resolve()), m2])
  await greeted.promise

  expect(await advanceUntil(() => m2.connect.mock.calls.length > 0)).toBeLessThan(timeoutMs)
  expect((await opening).session.state).toEqual({ kind: 'connected', serverName: 'm2' })
})

test('a dial that never comes back does not hold up the next one', async () => {
  const never = { name: 'm1', connect: () => new Promise<never>(() => {}) }
  const m2 = await server('m2', willing)
  const opening = open([never, m2])

  await advanceUntil(() => m2.connect.mock.calls.length > 0)

  expect((await opening).session.state).toEqual({ kind: 'connected', serverName: 'm2' })
})

test('servers that are no ZooKeeper are named with what they said', async () => {
  const http = await server('m1', (_, socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'))
  const short = await server('m2', (_, socket) => socket.write(Buffer.from([0, 0, 0, 2, 1, 1])))
  const gone = await server('m3', (_, socket) => socket.end())
  const failing = thrownBy(NoZookeeperServerError, open([http, short, gone]))
  await until('all were tried', async () => (await gone.connect.mock.results[0]?.value)?.closed === true)
  vi.advanceTimersByTime(timeoutMs)
  const error = await failing
  expect(error.message).toMatch(/m1: .*HTTP\/1\.1 400/)
  expect(error.message).toMatch(/m2: .*did not answer the handshake/)
  expect(error.message).toMatch(/m3: closed by the server/)
})

test('an answer longer than any ZooKeeper would give drops the line, not the process', async () => {
  const liar: Behaviour = (_, socket, count) =>
    socket.write(count === 0 ? grant(timeoutMs) : Buffer.from([0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0]))
  const { session, states } = await open([await server('m1', liar), await server('m2', willing)])
  expect(await session.exists('/')).toBeUndefined()
  expect(states).toContainEqual({ kind: 'suspended' })
  expect(session.state).toEqual({ kind: 'connected', serverName: 'm2' })
})

test('an answer to another request, or one that ends too early, drops the line', async () => {
  const wrongXid: Behaviour = (chunk, socket, count) => {
    if (count === 0) return void socket.write(grant(timeoutMs))
    chunk.writeInt32BE(999, 4)
    refuse(chunk, socket)
  }
  const truncated: Behaviour = (chunk, socket, count) => {
    if (count === 0) return void socket.write(grant(timeoutMs))
    const reply = Buffer.alloc(24)
    reply.writeInt32BE(20, 0)
    reply.writeInt32BE(chunk.readInt32BE(4), 4)
    socket.write(reply)
  }
  const m3 = await server('m3', willing)
  const { session } = await open([await server('m1', wrongXid), await server('m2', truncated), m3])
  expect(await session.exists('/')).toBeUndefined()
  expect(session.state).toEqual({ kind: 'connected', serverName: 'm3' })
})

const answerWith =
  (errorCode: number): Behaviour =>
  (chunk, socket, count) => {
    if (count === 0) return void socket.write(grant(timeoutMs))
    const reply = Buffer.alloc(20)
    reply.writeInt32BE(16, 0)
    reply.writeInt32BE(chunk.readInt32BE(4), 4)
    reply.writeInt32BE(errorCode, 16)
    socket.write(reply)
  }

test('an error code that the library does not know has words, and keeps the line', async () => {
  const { session } = await open([await server('m1', answerWith(-119))])
  await expect(session.create('/a', Buffer.alloc(0), 'persistent')).rejects.toThrow(/create \/a: .*NotReadOnly/)
  await expect(session.exists('/a')).rejects.toThrow(/NotReadOnly/)
  expect(session.state).toEqual({ kind: 'connected', serverName: 'm1' })
})

test('a server that says that the session has moved is left, as ZooKeeper 3.4 would say so for ever', async () => {
  const { session } = await open([await server('m1', answerWith(-118)), await server('m2', willing)])

  await thrownBy(ZookeeperConnectionLostError, session.multi([{ check: '/', version: -1 }]))

  expect(await session.exists('/')).toBeUndefined()
  expect(session.state).toEqual({ kind: 'connected', serverName: 'm2' })
})

test('a frame cut in two by a lost line does not spoil the next line', async () => {
  const half: Behaviour = (_, socket, count) => {
    if (count === 0) return void socket.write(grant(timeoutMs))
    socket.end(Buffer.from([0, 0, 0, 16, 0, 0]))
  }
  const { session } = await open([await server('m1', half), await server('m2', willing)])
  expect(await session.exists('/')).toBeUndefined()
  expect(session.state).toEqual({ kind: 'connected', serverName: 'm2' })
})

test('a server that freezes after the handshake is left before the session can expire', async () => {
  const freezes: Behaviour = (_, socket, count) => void (count === 0 && socket.write(grant(timeoutMs)))
  const { session } = await open([await server('m1', freezes), await server('m2', willing)])

  expect(await advanceUntil(() => session.state.kind !== 'connected')).toBeLessThan(timeoutMs)
  await until('the next server', () => session.state.kind === 'connected' && session.state.serverName === 'm2')
})

test('a change that was under way when the line went is never sent again', async () => {
  const creates: number[] = []
  const counts =
    (then: Behaviour): Behaviour =>
    (chunk, socket, count) => {
      if (count > 0 && chunk.readInt32BE(8) === 1) creates.push(count)
      then(chunk, socket, count)
    }
  const hangsUp: Behaviour = (_, socket, count) =>
    void (count === 0 ? socket.write(grant(timeoutMs)) : socket.destroy())
  const { session } = await open([await server('m1', counts(hangsUp)), await server('m2', counts(willing))])
  const error = await thrownBy(ZookeeperConnectionLostError, session.create('/a', Buffer.alloc(0), 'persistent'))
  expect(error.wasRequestSent).toBe(true)
  await until('the next server', () => session.state.kind === 'connected' && session.state.serverName === 'm2')
  await session.exists('/')
  expect(creates).toHaveLength(1)
})

test('a change asked for while no server is there fails as never sent', async () => {
  const m1 = await server('m1', willing)
  let reachable = true
  const once = {
    name: 'm1',
    connect: () => (reachable ? m1.connect() : Promise.reject(new Error('unreachable'))),
  }
  const { session } = await open([once])
  reachable = false
  for (const socket of sockets.splice(0)) socket.destroy()
  await until('the lost line', () => session.state.kind !== 'connected')
  const failing = thrownBy(ZookeeperConnectionLostError, session.multi([{ remove: '/a', version: 0 }], 50))
  await vi.advanceTimersByTimeAsync(50)
  expect((await failing).wasRequestSent).toBe(false)
})

test('a session that the server calls expired is over, for requests under way too', async () => {
  const expires: Behaviour = (chunk, socket, count) => (count === 0 ? socket.write(grant(0)) : refuse(chunk, socket))
  const hangsUp: Behaviour = (_, socket, count) =>
    void (count === 0 ? socket.write(grant(timeoutMs)) : socket.destroy())
  const m2 = await server('m2', expires)
  const { session, states } = await open([await server('m1', hangsUp), m2])
  await expect(session.get('/a')).rejects.toThrow(SessionExpiredError)
  expect(states.at(-1)).toEqual({ kind: 'expired' })
  await expect(open([m2], { resume: session.credentials })).rejects.toThrow(SessionExpiredError)
})
