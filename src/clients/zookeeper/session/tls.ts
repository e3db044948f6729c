// Starts TLS on an open connection to a ZooKeeper server, and verifies the server.

import { isIP } from 'node:net'
import type { Duplex } from 'node:stream'
import type { PeerCertificate, SecureContext } from 'node:tls'
import { errorMessage, OperationError } from '../../../base/errors.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import { findRefusal, ZookeeperTlsError } from './errors.ts'

export interface TlsOptions {
  readonly context: SecureContext
  /** The server's certificate must be for one of these names or addresses. */
  readonly hostNames: readonly string[]
  readonly timeoutMs: number
}

/**
 * Returns the encrypted connection, which owns `plain`. With TLS 1.3, a server refuses the client's certificate only
 * afterwards: `findRefusal` recognizes that error.
 * @throws ZookeeperTlsError if one side refuses the other, OperationError if the connection ends or stays silent
 */
export async function startTls(plain: Duplex, { context, hostNames, timeoutMs }: TlsOptions): Promise<Duplex> {
  plain.on('error', () => {})
  const { checkServerIdentity, connect } = await import('node:tls')
  const servername = hostNames.find(name => !isIP(name))
  const socket = connect({
    socket: plain,
    secureContext: context,
    // Set explicitly, so that NODE_TLS_REJECT_UNAUTHORIZED can't turn it off.
    rejectUnauthorized: true,
    ...(servername !== undefined && { servername }),
    checkServerIdentity: (_, certificate) =>
      hostNames.some(name => !checkServerIdentity(name, certificate))
        ? undefined
        : wrongNameError(certificate, hostNames),
  })
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  socket.once('secureConnect', resolve).on('error', reject)
  socket.once('close', () => {
    plain.destroy()
    reject(new OperationError('closed'))
  })
  try {
    await withTimeLimit(timeoutMs, promise, () => new OperationError(`no answer within ${Math.round(timeoutMs)} ms`))
    return socket
  } catch (error) {
    socket.destroy()
    // A server that is starting or stopping hangs up too, so this is no refusal.
    throw (
      findRefusal(error) ??
      (socket.authorizationError
        ? untrustedError(error)
        : new OperationError(`the TLS handshake did not finish, as on a port without TLS: ${errorMessage(error)}`))
    )
  }
}

const wrongNameError = ({ subjectaltname, subject }: PeerCertificate, hostNames: readonly string[]) =>
  new ZookeeperTlsError(
    `the server's certificate is for ${(subjectaltname ?? `CN=${subject?.CN ?? ''}`).slice(0, 200)}, not for ${hostNames.join(' or ')}`,
    'if that is the right server, set its name in the cluster file:  zookeeper.tls.serverName',
  )

const untrustedError = (error: unknown) =>
  new ZookeeperTlsError(
    `the server's certificate is not trusted (${errorMessage(error).replace(/;.*/, '')})`,
    /expired|not yet valid/.test(errorMessage(error))
      ? "renew the server's certificate, or correct the clock of this host"
      : 'name the CA that signed it in the cluster file:  zookeeper.tls.ca',
  )
