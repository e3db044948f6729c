// Logs a connection in with SASL DIGEST-MD5. A login belongs to the connection, not to the session, so it is done below
// both clients: they get the answer to their handshake only once the login has succeeded.

import { randomBytes } from 'node:crypto'
import { Duplex } from 'node:stream'
import { OperationError } from '../../../base/errors.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import { answerDigestChallenge, parseDirectives, type SaslCredentials } from './digest-md5.ts'
import { AuthFailedError } from './errors.ts'
import { FrameSplitter, isHandshakeResponse } from './frames.ts'

/** From apache/zookeeper `ZooDefs.OpCode` and `ZooKeeperSaslServer`. */
const saslOpCode = 102
const uri = 'zookeeper/zk-sasl-md5'

function encodeRequest(xid: number, token: Buffer): Buffer {
  const head = Buffer.alloc(16)
  for (const [index, value] of [12 + token.length, xid, saslOpCode, token.length].entries())
    head.writeInt32BE(value, index * 4)
  return Buffer.concat([head, token])
}

/** Returns the token of a response, or undefined for an error. The frame has a length, xid, zxid, error and token. */
const decodeToken = (frame: Buffer): Buffer | undefined =>
  frame.length >= 24 && frame.readInt32BE(16) === 0 ? frame.subarray(24) : undefined

/**
 * Yields each request of the login, and takes its response.
 * @throws AuthFailedError
 */
function* logIn(credentials: SaslCredentials): Generator<Buffer, void, Buffer> {
  const challenge = decodeToken(yield encodeRequest(1, Buffer.alloc(0)))
  const answer =
    challenge && answerDigestChallenge(challenge, credentials, { uri, cnonce: randomBytes(24).toString('hex') })
  if (!answer)
    throw new AuthFailedError(
      'ZooKeeper offers no SASL login with DIGEST-MD5: it has no SASL users, is in FIPS mode, or uses Kerberos, which dcosctl does not support',
      'from 3.9.6 on, DIGEST-MD5 needs fips-mode=false in zoo.cfg; otherwise remove zookeeper.sasl from the cluster file',
    )
  const proof = decodeToken(yield encodeRequest(2, answer.response))
  // With allowSaslFailedClients, a failed login gets an empty token and no error.
  if (!proof?.length)
    throw new AuthFailedError(
      `ZooKeeper did not accept the SASL user ${credentials.user} with this password`,
      "compare zookeeper.sasl in the cluster file with the Server section of the servers' JAAS file",
    )
  if (parseDirectives(proof).get('rspauth') !== answer.rspauth)
    throw new AuthFailedError(
      'The server accepted the SASL login, but does not know the password itself',
      'make sure that this port belongs to your ZooKeeper',
    )
}

/** A ConnectRequest for a new session of 10 s, and the request that closes it. */
const handshake = Buffer.from(`0000002d${'00'.repeat(12)}00002710${'00'.repeat(8)}00000010${'00'.repeat(17)}`, 'hex')
const closeRequest = Buffer.from('0000000800000002fffffff5', 'hex')

/**
 * Begins a login on a new connection, and returns true if the server sends a challenge of DIGEST-MD5.
 * @throws OperationError if it opens no session
 */
export async function isDigestMd5Offered(socket: Duplex, timeoutMs: number): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<void>()
  const splitter = new FrameSplitter()
  const frames: Buffer[] = []
  socket.on('data', (chunk: Buffer) => {
    try {
      for (const frame of splitter.push(chunk)) {
        const request = [encodeRequest(1, Buffer.alloc(0)), closeRequest][frames.push(Buffer.from(frame)) - 1]
        if (request) socket.write(request)
        else resolve()
      }
    } catch {
      resolve()
    }
  })
  for (const event of ['end', 'close', 'error']) socket.on(event, () => resolve())
  socket.write(handshake)
  const noSession = () => new OperationError('ZooKeeper opened no session')
  await withTimeLimit(timeoutMs, promise, noSession).finally(() => socket.destroy())
  const [sessionFrame, saslFrame] = frames
  if (!sessionFrame) throw noSession()
  const challenge = saslFrame && decodeToken(saslFrame)
  return challenge !== undefined && parseDirectives(challenge).get('algorithm') === 'md5-sess'
}

/** Wraps a new connection. If the login fails, the result is destroyed with an AuthFailedError. */
export function withSaslLogin(socket: Duplex, credentials: SaslCredentials): Duplex {
  const login = logIn(credentials)
  const sendSplitter = new FrameSplitter()
  const receiveSplitter = new FrameSplitter()
  /** What the client wrote after its handshake. */
  const heldFrames: Buffer[] = []
  let hasSentHandshake = false
  let handshakeResponse: Buffer | undefined
  let isDone = false

  const wrapper = new Duplex({
    read() {},
    write(chunk: Buffer, _, callback) {
      if (isDone) return socket.write(chunk) ? callback() : void socket.once('drain', callback)
      // Both clients write whole frames.
      heldFrames.push(...sendSplitter.push(chunk))
      if (!hasSentHandshake) socket.write(heldFrames.shift())
      hasSentHandshake = true
      callback()
    },
    destroy(error, callback) {
      socket.destroy()
      callback(error)
    },
  })

  function receive(frame: Buffer): void {
    if (isDone) return void wrapper.push(frame)
    handshakeResponse ??= frame
    // The client itself reports an expired session, or an answer that is not ZooKeeper's.
    const isGranted = isHandshakeResponse(handshakeResponse) && handshakeResponse.readInt32BE(8) > 0
    const request = isGranted ? login.next(frame).value : undefined
    if (request) return void socket.write(request)
    isDone = true
    if (isGranted) for (const heldFrame of heldFrames) socket.write(heldFrame)
    wrapper.push(handshakeResponse)
  }

  socket.on('data', (chunk: Buffer) => {
    try {
      if (isDone) wrapper.push(chunk)
      else if (!wrapper.destroyed) for (const frame of receiveSplitter.push(chunk)) receive(frame)
    } catch (error) {
      wrapper.destroy(error instanceof Error ? error : undefined)
    }
  })
  socket.on('error', error => wrapper.destroy(error))
  for (const event of ['end', 'close']) socket.on(event, () => wrapper.push(null))
  return wrapper
}
