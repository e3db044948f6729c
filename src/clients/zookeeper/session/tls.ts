// Starts TLS on an open connection to a ZooKeeper server, and verifies the server.

import type { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import type { Duplex } from 'node:stream'
import type { PeerCertificate, SecureContext } from 'node:tls'
import { errorMessage, OperationError } from '../../../base/errors.ts'
import type { ActionableProblem } from '../../../base/findings.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import { clientCertificateFaults, findRefusal, ZookeeperTlsError } from './errors.ts'
import { addIntermediateCas, adviseTlsSetting } from './login-advice.ts'

/** The server has ended the handshake without a reason. */
export class TlsHangUpError extends OperationError {}

export interface TlsOptions {
  readonly context: SecureContext
  /** The server's certificate must be for one of these names or addresses. */
  readonly hostNames: readonly string[]
  readonly timeoutMs: number
}

/**
 * Returns the encrypted connection, which owns `plainSocket`. With TLS 1.3, a server refuses the client's certificate only
 * afterwards: `findRefusal` recognizes that error.
 * @throws ZookeeperTlsError if one side refuses the other, TlsHangUpError, OperationError if the server stays silent
 */
export async function startTls(plainSocket: Duplex, { context, hostNames, timeoutMs }: TlsOptions): Promise<Duplex> {
  plainSocket.on('error', () => {})
  const { checkServerIdentity, connect } = await import('node:tls')
  if (!plainSocket.readable) throw new TlsHangUpError('the server closed the connection before the TLS handshake')
  const sniServerName = hostNames.find(hostName => !isIP(hostName))
  const tlsSocket = connect({
    socket: plainSocket,
    secureContext: context,
    // Set explicitly, so that NODE_TLS_REJECT_UNAUTHORIZED can't turn it off.
    rejectUnauthorized: true,
    ...(sniServerName !== undefined && { servername: sniServerName }),
    checkServerIdentity: (_, serverCertificate) =>
      hostNames.some(hostName => !checkServerIdentity(hostName, serverCertificate))
        ? undefined
        : wrongNameError(serverCertificate, hostNames),
  })
  const clientCert = tlsSocket.getX509Certificate()
  if (clientCert) tlsSocket.on('error', error => clientCertificateFaults.set(error, findLikelyFault(clientCert)))
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  tlsSocket.once('secureConnect', resolve).on('error', reject)
  tlsSocket.once('close', () => {
    plainSocket.destroy()
    reject(new TlsHangUpError('closed'))
  })
  const handshakeTimeoutError = new OperationError(`no answer within ${Math.round(timeoutMs)} ms`)
  try {
    await withTimeLimit(timeoutMs, promise, () => handshakeTimeoutError)
    return tlsSocket
  } catch (error) {
    tlsSocket.destroy()
    // A server that is starting or stopping hangs up too, so this is no refusal.
    throw (
      findRefusal(error) ??
      (tlsSocket.authorizationError
        ? untrustedError(error)
        : new (error === handshakeTimeoutError ? OperationError : TlsHangUpError)(
            `the TLS handshake did not finish, as on a port without TLS: ${errorMessage(error)}`,
          ))
    )
  }
}

const clientAuthUsage = '1.3.6.1.5.5.7.3.2'
const formatName = (certName: string | undefined): string => (certName ?? '').replaceAll('\n', ', ').slice(0, 200)

function findLikelyFault({
  subject,
  issuer: clientIssuer,
  validFromDate,
  validToDate,
  keyUsage,
}: X509Certificate): ActionableProblem {
  const name = `the client certificate ${formatName(subject)}`
  const toRemedy = (advice: string) => adviseTlsSetting(`${advice}, and name it`, 'cert')
  if (validToDate.getTime() < Date.now())
    return { message: `${name} expired at ${validToDate.toISOString()}`, suggestion: toRemedy('get a new one') }
  if (validFromDate.getTime() > Date.now())
    return {
      message: `${name} is valid only from ${validFromDate.toISOString()}`,
      suggestion: 'wait, or correct the clocks',
    }
  if (keyUsage && !keyUsage.includes(clientAuthUsage))
    return {
      message: `${name} is not for clients`,
      suggestion: toRemedy('get one with the extended key usage clientAuth'),
    }
  return {
    message: `it may not trust ${formatName(clientIssuer)}, which signed ${name}`,
    suggestion: addIntermediateCas,
  }
}

const wrongNameError = ({ subjectaltname, subject }: PeerCertificate, expectedHostNames: readonly string[]) =>
  new ZookeeperTlsError(
    `the server's certificate is for ${(subjectaltname ?? `CN=${subject?.CN ?? ''}`).slice(0, 200)}, not for ${expectedHostNames.join(' or ')}`,
    adviseTlsSetting('if that is the right server, set its name', 'serverName'),
  )

const untrustedError = (error: unknown) =>
  new ZookeeperTlsError(
    `the server's certificate is not trusted (${errorMessage(error).replace(/;.*/, '')})`,
    /expired|not yet valid/.test(errorMessage(error))
      ? "renew the server's certificate, or correct the clock of this host"
      : adviseTlsSetting('name the CA that signed it', 'ca'),
  )
