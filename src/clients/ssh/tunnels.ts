// Tracks the SSH connection through which each TCP connection to a node is tunnelled.
import type { Duplex } from 'node:stream'
import type { SshConnection } from './connection.ts'

const carriers = new WeakMap<Duplex, SshConnection>()

export function rememberTunnelSshConnection(ssh: SshConnection, connection: Duplex): Duplex {
  carriers.set(connection, ssh)
  return connection
}

export const getTunnelSshConnection = (connection: Duplex): SshConnection | undefined => carriers.get(connection)

/**
 * Awaits a request to a service, and reports an SSH failure as such. To the client, a lost or stalled SSH connection
 * looks like a service that hangs up or stays silent.
 * @throws SshConnectionLostError or NodeUnreachableError in that case, otherwise whatever `conversation` throws
 */
export async function withSshFailureDetection<T>(connection: Duplex, conversation: Promise<T>): Promise<T> {
  const startedAt = performance.now()
  try {
    return await conversation
  } catch (error) {
    throw (await getTunnelSshConnection(connection)?.troubleSince(startedAt)) ?? error
  }
}
