// Opens ZooKeeper's client port: through the node's SSH connection, or directly.

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { errorMessage, hasErrorCode } from '../../base/errors.ts'
import { NodeUnreachableError, PortClosedError } from '../../clients/ssh/errors.ts'
import { formatZookeeperAddress, type ZookeeperAddress } from '../../formats/zookeeper/connection-string.ts'
import type { ZookeeperServerSettings } from '../../plan/facts/zookeeper-server.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ContextWithSshHosts, ZookeeperClientPort } from './cluster-kind.ts'

/** @param extraHostNames more names of the node than the cluster file's `masters` have */
export function createTunnelledClientPort(
  { file, hosts }: ContextWithSshHosts,
  node: NodeName,
  { port, loopback = false }: ZookeeperServerSettings,
  extraHostNames: readonly string[] = [],
): ZookeeperClientPort {
  const { host, address } = file.masters.find(({ name }) => name === node) ?? {}
  return {
    port,
    hostNames: [...new Set([...extraHostNames, host, node, address])].filter(hostName => hostName !== undefined),
    connect: async timeoutMs => (await hosts.host(node)).connect(port, { timeoutMs, loopback }),
    connectOtherWay: async timeoutMs => (await hosts.host(node)).connect(port, { timeoutMs, loopback: !loopback }),
  }
}

export const createDirectClientPort = (node: NodeName, serverAddress: ZookeeperAddress): ZookeeperClientPort => ({
  port: serverAddress.port,
  hostNames: [serverAddress.host],
  connect: timeoutMs => connectDirectly(node, serverAddress, timeoutMs),
})

async function connectDirectly(node: NodeName, serverAddress: ZookeeperAddress, timeoutMs: number): Promise<Socket> {
  const socket = connect({ host: serverAddress.host, port: serverAddress.port, noDelay: true })
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(Math.ceil(timeoutMs)) })
    return socket
  } catch (error) {
    socket.on('error', () => {}).destroy()
    // A name with several addresses has an error for each.
    const connectErrors: readonly unknown[] = error instanceof AggregateError ? error.errors : [error]
    const hostAndPort = formatZookeeperAddress(serverAddress)
    if (
      connectErrors.some(connectError => hasErrorCode(connectError, 'ECONNREFUSED')) &&
      !connectErrors.some(connectError => hasErrorCode(connectError, 'ETIMEDOUT'))
    )
      throw new PortClosedError(node, { what: `nothing listens on ${hostAndPort}` })
    throw new NodeUnreachableError(node, {
      what: `${hostAndPort} can't be reached: ${describeConnectError(connectErrors[0], timeoutMs)}`,
      next: ['check the connection string, and that this host may reach the servers'],
    })
  }
}

function describeConnectError(error: unknown, timeoutMs: number): string {
  if (hasErrorCode(error, 'ENOTFOUND', 'EAI_AGAIN')) return 'its name does not resolve'
  if (hasErrorCode(error, 'ABORT_ERR', 'ETIMEDOUT')) return `no answer within ${Math.ceil(timeoutMs / 1000)} s`
  return hasErrorCode(error, 'EHOSTUNREACH', 'ENETUNREACH') ? 'there is no route to it' : errorMessage(error)
}
