// Probes a master's ports for the security checks: its TLS certificate, and what answers without SSH or a login.
import { once } from 'node:events'
import { request } from 'node:http'
import { connect } from 'node:tls'
import { runAndLogOperation } from '../../../base/debug-log.ts'
import { errorMessage, ignoreMissing } from '../../../base/errors.ts'
import { NodeError, PortClosedError } from '../../../clients/ssh/errors.ts'
import { withSshFailureDetection } from '../../../clients/ssh/tunnels.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'

const httpsPort = 443
const tlsTimeoutMs = 10_000

/**
 * Connects to Admin Router through SSH. No data is sent, so the certificate need not be trusted.
 * @returns the expiry date, or the reason why there is no certificate
 * @throws only if the node can't be reached
 */
export async function readAdminRouterCertExpiry(
  { hosts: hostPool }: Pick<ClusterContext, 'hosts'>,
  masterName: NodeName,
): Promise<Date | string> {
  const masterSshHost = await hostPool.host(masterName)
  const socket = await ignoreMissing(
    masterSshHost.connect(httpsPort, { timeoutMs: tlsTimeoutMs }),
    error => error instanceof PortClosedError,
  )
  if (!socket) return `nothing listens on port ${httpsPort}`
  const secured = connect({ socket, rejectUnauthorized: false })
  try {
    await withSshFailureDetection(socket, once(secured, 'secureConnect', { signal: AbortSignal.timeout(tlsTimeoutMs) }))
    const { valid_to: certExpiryText } = secured.getPeerCertificate()
    return new Date(certExpiryText)
  } catch (error) {
    if (error instanceof NodeError) throw error
    return `port ${httpsPort} speaks no TLS: ${errorMessage(error)}`
  } finally {
    secured.destroy()
    socket.destroy()
  }
}

const openPortTimeoutMs = 3_000

/** Sends a harmless GET, and returns true on status 200. Also returns false if a firewall drops the request. */
export async function isPortOpenWithoutLogin(
  { nodes }: Pick<ClusterContext, 'nodes'>,
  masterName: NodeName,
  port: number,
  httpPath: string,
): Promise<boolean> {
  const masterAddress = nodes.get(masterName)?.address
  if (masterAddress === undefined) return false
  const { promise, resolve } = Promise.withResolvers<boolean>()
  const probeRequest = request({
    host: masterAddress,
    port,
    path: httpPath,
    timeout: openPortTimeoutMs,
    signal: AbortSignal.timeout(openPortTimeoutMs),
  })
  probeRequest.on('response', ({ statusCode }) => resolve(statusCode === 200))
  probeRequest.on('timeout', () => resolve(false))
  probeRequest.on('error', () => resolve(false))
  probeRequest.end()
  const operationLogEntry = { kind: 'http', node: masterName, purpose: `GET :${port}${httpPath} without SSH` } as const
  return runAndLogOperation(
    operationLogEntry,
    () => promise,
    isOpen => (isOpen ? 'open' : 'closed'),
  ).finally(() => probeRequest.destroy())
}
