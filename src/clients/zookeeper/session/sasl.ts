// Logs a connection in with SASL DIGEST-MD5. A login belongs to the connection, not to the session, so it is done below
// both clients: they get the answer to their handshake only once the login has succeeded.

import { randomBytes } from 'node:crypto'
import { Duplex } from 'node:stream'
import { OperationError } from '../../../base/errors.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import { answerDigestChallenge, parseDirectives, type SaslCredentials } from './digest-md5.ts'
import { AuthFailedError } from './errors.ts'
import { FrameSplitter, isHandshakeResponse } from './frames.ts'
import { checkSasl, removeSasl } from './login-advice.ts'

/** From apache/zookeeper `ZooDefs.OpCode` and `ZooKeeperSaslServer`. */
const saslOpCode = 102
const uri = 'zookeeper/zk-sasl-md5'

function encodeRequest(xid: number, saslTokenBytes: Buffer): Buffer {
  const requestHeader = Buffer.alloc(16)
  for (const [index, headerInt32] of [12 + saslTokenBytes.length, xid, saslOpCode, saslTokenBytes.length].entries())
    requestHeader.writeInt32BE(headerInt32, index * 4)
  return Buffer.concat([requestHeader, saslTokenBytes])
}

/** Returns the token of a response, or undefined for an error. The frame has a length, xid, zxid, error and token. */
const decodeToken = (saslResponseFrame: Buffer): Buffer | undefined =>
  saslResponseFrame.length >= 24 && saslResponseFrame.readInt32BE(16) === 0 ? saslResponseFrame.subarray(24) : undefined

/**
 * Yields each request of the login, and takes its response.
 * @throws AuthFailedError
 */
function* logIn(credentials: SaslCredentials): Generator<Buffer, void, Buffer> {
  const challenge = decodeToken(yield encodeRequest(1, Buffer.alloc(0)))
  const digestAnswer =
    challenge && answerDigestChallenge(challenge, credentials, { uri, cnonce: randomBytes(24).toString('hex') })
  if (!digestAnswer)
    throw new AuthFailedError(
      'ZooKeeper offers no SASL login with DIGEST-MD5: it has no SASL users, is in FIPS mode, or uses Kerberos, which dcosctl does not support',
      removeSasl,
    )
  const rspauthToken = decodeToken(yield encodeRequest(2, digestAnswer.response))
  // With allowSaslFailedClients, a failed login gets an empty token and no error.
  if (!rspauthToken?.length)
    throw new AuthFailedError(
      `ZooKeeper did not accept the SASL user ${credentials.user} with this password`,
      checkSasl,
    )
  if (parseDirectives(rspauthToken).get('rspauth') !== digestAnswer.rspauth)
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
  const { promise: exchangeEnded, resolve } = Promise.withResolvers<void>()
  const frameSplitter = new FrameSplitter()
  const receivedFrames: Buffer[] = []
  socket.on('data', (chunk: Buffer) => {
    try {
      for (const frame of frameSplitter.push(chunk)) {
        const request = [encodeRequest(1, Buffer.alloc(0)), closeRequest][receivedFrames.push(Buffer.from(frame)) - 1]
        if (request) socket.write(request)
        else resolve()
      }
    } catch {
      resolve()
    }
  })
  for (const closeEventName of ['end', 'close', 'error']) socket.on(closeEventName, () => resolve())
  socket.write(handshake)
  const buildNoSessionError = () => new OperationError('ZooKeeper opened no session')
  await withTimeLimit(timeoutMs, exchangeEnded, buildNoSessionError).finally(() => socket.destroy())
  const [connectResponse, saslResponseFrame] = receivedFrames
  if (!connectResponse) throw buildNoSessionError()
  const saslChallenge = saslResponseFrame && decodeToken(saslResponseFrame)
  return saslChallenge !== undefined && parseDirectives(saslChallenge).get('algorithm') === 'md5-sess'
}

/** Wraps a new connection. If the login fails, the result is destroyed with an AuthFailedError. */
export function withSaslLogin(socket: Duplex, credentials: SaslCredentials): Duplex {
  const saslLoginSteps = logIn(credentials)
  const outgoingFrameSplitter = new FrameSplitter()
  const incomingSplitter = new FrameSplitter()
  /** What the client wrote after its handshake. */
  const framesHeldUntilLogin: Buffer[] = []
  let hasSentHandshake = false
  let handshakeResponse: Buffer | undefined
  let isLoginDone = false

  const wrappedSocket = new Duplex({
    read() {},
    write(sentChunk: Buffer, _, onWritten) {
      if (isLoginDone) return socket.write(sentChunk) ? onWritten() : void socket.once('drain', onWritten)
      // Both clients write whole frames.
      framesHeldUntilLogin.push(...outgoingFrameSplitter.push(sentChunk))
      if (!hasSentHandshake) socket.write(framesHeldUntilLogin.shift())
      hasSentHandshake = true
      onWritten()
    },
    destroy(error, onDestroyed) {
      socket.destroy()
      onDestroyed(error)
    },
  })

  function receive(receivedFrame: Buffer): void {
    if (isLoginDone) return void wrappedSocket.push(receivedFrame)
    handshakeResponse ??= receivedFrame
    // The client itself reports an expired session, or an answer that is not ZooKeeper's.
    const isSessionGranted = isHandshakeResponse(handshakeResponse) && handshakeResponse.readInt32BE(8) > 0
    const nextSaslRequest = isSessionGranted ? saslLoginSteps.next(receivedFrame).value : undefined
    if (nextSaslRequest) return void socket.write(nextSaslRequest)
    isLoginDone = true
    if (isSessionGranted) for (const heldFrame of framesHeldUntilLogin) socket.write(heldFrame)
    wrappedSocket.push(handshakeResponse)
  }

  socket.on('data', (receivedChunk: Buffer) => {
    try {
      if (isLoginDone) wrappedSocket.push(receivedChunk)
      else if (!wrappedSocket.destroyed) for (const frame of incomingSplitter.push(receivedChunk)) receive(frame)
    } catch (error) {
      wrappedSocket.destroy(error instanceof Error ? error : undefined)
    }
  })
  socket.on('error', error => wrappedSocket.destroy(error))
  for (const closeEventName of ['end', 'close']) socket.on(closeEventName, () => wrappedSocket.push(null))
  return wrappedSocket
}
