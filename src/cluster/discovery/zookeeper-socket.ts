// Opens a socket to the client port of one ZooKeeper server. Sessions and four-letter words all start here.

import type { Duplex } from 'node:stream'
import {
  getTunnelSshConnection,
  rememberTunnelSshConnection,
  withSshFailureDetection,
} from '../../clients/ssh/tunnels.ts'
import { ZookeeperTlsError } from '../../clients/zookeeper/session/errors.ts'
import { startTls } from '../../clients/zookeeper/session/tls.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ZookeeperTlsSettings } from '../config/schema.ts'
import { loadZookeeperTlsContext } from '../config/zookeeper-tls.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getClusterKindAdapter } from '../context/kind.ts'
import { getZookeeperProperty } from '../ensemble/installation.ts'

type SocketContext = Pick<ClusterContext, 'file' | 'hosts' | 'setupAtLogin'>

/** @throws PortClosedError, ZookeeperTlsError, and errors of the connection to the node */
export async function openZookeeperSocket(ctx: SocketContext, node: NodeName, timeoutMs: number): Promise<Duplex> {
  const { port, hostNames, connect } = getClusterKindAdapter(ctx).getClientPort(ctx, node)
  const plain = await connect(timeoutMs)
  const { tls } = ctx.file.zookeeper
  try {
    assertPortFitsTlsSetting(ctx, node, port)
    return tls ? await wrapInTls(plain, tls, hostNames, timeoutMs) : plain
  } catch (error) {
    plain.on('error', () => {}).destroy()
    throw error
  }
}

/**
 * Starts TLS on a plain socket. The certificate must be for `serverName` if that is set, else for one of `hostNames`.
 * @throws ZookeeperTlsError, OperationError, DcosctlError USAGE for files that can't be used
 */
async function wrapInTls(
  plain: Duplex,
  tls: ZookeeperTlsSettings,
  hostNames: readonly string[],
  timeoutMs: number,
): Promise<Duplex> {
  plain.on('error', () => {})
  const context = await loadZookeeperTlsContext(tls, process.env)
  const options = { context, hostNames: tls.serverName === undefined ? hostNames : [tls.serverName], timeoutMs }
  const socket = await withSshFailureDetection(plain, startTls(plain, options))
  const ssh = getTunnelSshConnection(plain)
  return ssh ? rememberTunnelSshConnection(ssh, socket) : socket
}

/** A server just hangs up on the wrong protocol, as if it were down. Its zoo.cfg tells the difference. */
function assertPortFitsTlsSetting(ctx: SocketContext, node: NodeName, port: number): void {
  const setup = ctx.setupAtLogin?.get(node)
  if (!setup) return
  const { tls } = ctx.file.zookeeper
  if (!tls && port === setup.secureClientPort)
    throw new ZookeeperTlsError(
      `port ${port} takes only TLS`,
      'add to the cluster file:  zookeeper: { tls: { ca: FILE, cert: FILE, key: FILE } }',
    )
  // A stopped server has no properties, and one of them may turn TLS on.
  if (
    tls &&
    port === setup.clientPort &&
    setup.properties &&
    getZookeeperProperty(setup, 'client.portUnification') !== 'true'
  )
    throw new ZookeeperTlsError(
      `port ${port} takes no TLS`,
      setup.secureClientPort === undefined
        ? 'remove zookeeper.tls from the cluster file'
        : `set for ${node} in the cluster file:  clientPort: ${setup.secureClientPort}`,
    )
}
