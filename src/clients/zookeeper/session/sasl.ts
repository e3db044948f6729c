// Logs a connection in with SASL DIGEST-MD5. A login belongs to the connection, not to the session, so it is done below
// both clients: they get the answer to their handshake only once the login has succeeded.

import { randomBytes } from 'node:crypto'
import { Duplex } from 'node:stream'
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
      'ZooKeeper offers no SASL login with DIGEST-MD5: it has no SASL users, or uses Kerberos, which dcosctl does not support',
      'remove zookeeper.sasl from the cluster file',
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

/** Wraps a new connection. If the login fails, the result is destroyed with an AuthFailedError. */
export function withSaslLogin(socket: Duplex, credentials: SaslCredentials): Duplex {
  const login = logIn(credentials)
  const [sent, received] = [new FrameSplitter(), new FrameSplitter()]
  /** What the client wrote after its handshake. */
  const held: Buffer[] = []
  let hasSentHandshake = false
  let handshakeResponse: Buffer | undefined
  let isDone = false

  const outer = new Duplex({
    read() {},
    write(chunk: Buffer, _, done) {
      if (isDone) return socket.write(chunk) ? done() : void socket.once('drain', done)
      // Both clients write whole frames.
      held.push(...sent.push(chunk))
      if (!hasSentHandshake) socket.write(held.shift())
      hasSentHandshake = true
      done()
    },
    destroy(error, done) {
      socket.destroy()
      done(error)
    },
  })

  function receive(frame: Buffer): void {
    if (isDone) return void outer.push(frame)
    handshakeResponse ??= frame
    // The client itself reports an expired session, or an answer that is not ZooKeeper's.
    const isGranted = isHandshakeResponse(handshakeResponse) && handshakeResponse.readInt32BE(8) > 0
    const request = isGranted ? login.next(frame).value : undefined
    if (request) return void socket.write(request)
    isDone = true
    if (isGranted) for (const waiting of held) socket.write(waiting)
    outer.push(handshakeResponse)
  }

  socket.on('data', (chunk: Buffer) => {
    try {
      if (isDone) outer.push(chunk)
      else if (!outer.destroyed) for (const frame of received.push(chunk)) receive(frame)
    } catch (error) {
      outer.destroy(error instanceof Error ? error : undefined)
    }
  })
  socket.on('error', error => outer.destroy(error))
  for (const event of ['end', 'close']) socket.on(event, () => outer.push(null))
  return outer
}
