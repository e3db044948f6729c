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
  nodeName: NodeName,
  { port, loopback = false }: ZookeeperServerSettings,
  extraHostNames: readonly string[] = [],
): ZookeeperClientPort {
  const { host, address } = file.masters.find(({ name }) => name === nodeName) ?? {}
  return {
    port,
    hostNames: [...new Set([...extraHostNames, host, nodeName, address])].filter(hostName => hostName !== undefined),
    connect: async timeoutMs => (await hosts.host(nodeName)).connect(port, { timeoutMs, loopback }),
    connectOtherWay: async timeoutMs => (await hosts.host(nodeName)).connect(port, { timeoutMs, loopback: !loopback }),
  }
}

export const createDirectClientPort = (serverName: NodeName, serverAddress: ZookeeperAddress): ZookeeperClientPort => ({
  port: serverAddress.port,
  hostNames: [serverAddress.host],
  connect: timeoutMs => connectDirectly(serverName, serverAddress, timeoutMs),
})

export async function connectDirectly(
  node: NodeName,
  serverAddress: ZookeeperAddress,
  timeoutMs: number,
): Promise<Socket> {
  const socket = connect({ host: serverAddress.host, port: serverAddress.port, noDelay: true })
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(Math.ceil(timeoutMs)) })
    return socket
  } catch (error) {
    socket.on('error', () => {}).destroy()
    // A name with several addresses has an error for each.
    const errorPerAddress: readonly unknown[] = error instanceof AggregateError ? error.errors : [error]
    const hostAndPort = formatZookeeperAddress(serverAddress)
    if (
      errorPerAddress.some(connectError => hasErrorCode(connectError, 'ECONNREFUSED')) &&
      !errorPerAddress.some(connectError => hasErrorCode(connectError, 'ETIMEDOUT'))
    )
      throw new PortClosedError(node, { what: `nothing listens on ${hostAndPort}` })
    throw new NodeUnreachableError(node, {
      what: `${hostAndPort} can't be reached: ${describeConnectError(errorPerAddress[0], timeoutMs)}`,
      next: ['check the connection string, and that this host may reach the servers'],
    })
  }
}

function describeConnectError(error: unknown, connectTimeoutMs: number): string {
  if (hasErrorCode(error, 'ENOTFOUND', 'EAI_AGAIN')) return 'its name does not resolve'
  if (hasErrorCode(error, 'ABORT_ERR', 'ETIMEDOUT')) return `no answer within ${Math.ceil(connectTimeoutMs / 1000)} s`
  return hasErrorCode(error, 'EHOSTUNREACH', 'ENETUNREACH') ? 'there is no route to it' : errorMessage(error)
}
