// Reads the expiry date of the TLS certificate that a node presents.

import { once } from 'node:events'
import { connect } from 'node:tls'
import { errorMessage, ignoreMissing } from '../../base/errors.ts'
import { NodeError, PortClosedError } from '../../clients/ssh/errors.ts'
import { withSshFailureDetection } from '../../clients/ssh/tunnels.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'

const port = 443
const timeoutMs = 10_000

/**
 * Connects to Admin Router through SSH. No data is sent, so the certificate need not be trusted.
 * @returns the expiry date, or the reason why there is no certificate
 * @throws only if the node can't be reached
 */
export async function readAdminRouterCertExpiry(
  { hosts }: Pick<ClusterContext, 'hosts'>,
  node: NodeName,
): Promise<Date | string> {
  const host = await hosts.host(node)
  const socket = await ignoreMissing(host.connect(port, { timeoutMs }), error => error instanceof PortClosedError)
  if (!socket) return `nothing listens on port ${port}`
  const secured = connect({ socket, rejectUnauthorized: false })
  try {
    await withSshFailureDetection(socket, once(secured, 'secureConnect', { signal: AbortSignal.timeout(timeoutMs) }))
    const { valid_to: until } = secured.getPeerCertificate()
    return new Date(until)
  } catch (error) {
    if (error instanceof NodeError) throw error
    return `port ${port} speaks no TLS: ${errorMessage(error)}`
  } finally {
    secured.destroy()
    socket.destroy()
  }
}
