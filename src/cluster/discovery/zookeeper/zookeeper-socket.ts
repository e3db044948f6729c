// Opens a socket to the client port of one ZooKeeper server. Sessions and four-letter words all start here.

import type { Duplex } from 'node:stream'
import { shell, suggest } from '../../../base/text/suggestion.ts'
import { NodeError, NodeUnreachableError, PortClosedError } from '../../../clients/ssh/errors.ts'
import {
  getTunnelSshConnection,
  rememberTunnelSshConnection,
  withSshFailureDetection,
} from '../../../clients/ssh/tunnels.ts'
import { ZookeeperTlsError } from '../../../clients/zookeeper/session/errors.ts'
import { withSecondTry } from '../../../clients/zookeeper/session/second-try.ts'
import { startTls, TlsHangUpError } from '../../../clients/zookeeper/session/tls.ts'
import { isZooFlagOn } from '../../../formats/zookeeper/zoo-cfg.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ZookeeperTlsSettings } from '../../config/schema.ts'
import { loadZookeeperTlsContext } from '../../config/zookeeper-tls.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import type { ZookeeperClientPort } from '../../context/cluster-kind.ts'
import { getClusterKindAdapter } from '../../context/kind.ts'
import { getZookeeperProperty } from '../../ensemble/installation.ts'

type SocketContext = Pick<ClusterContext, 'file' | 'hosts' | 'setupAtLogin'>

/** The server takes connections, and closes them without an answer. It may well serve its other clients. */
export class ZookeeperHangsUpError extends NodeError {}

/**
 * A server counts maxClientCnxns by address, so a connection that it closes unanswered is made again another way. If
 * that is closed too, the socket is destroyed with a ZookeeperHangsUpError.
 * @throws PortClosedError, ZookeeperTlsError, ZookeeperHangsUpError, and errors of the connection to the node
 */
export async function openZookeeperSocket(ctx: SocketContext, node: NodeName, timeoutMs: number): Promise<Duplex> {
  const clientEndpoint = getClusterKindAdapter(ctx).getClientPort(ctx, node)
  const { port, hostNames: certHostNames, connect, connectOtherWay, connectPastProxy } = clientEndpoint
  const { tls: tlsSettings } = ctx.file.zookeeper
  const buildHangUp = () => hangsUpError(node, clientEndpoint)
  async function open(connectSocket: typeof connect, timeLimitMs: number): Promise<Duplex> {
    const plainSocket = await connectSocket(timeLimitMs).catch((error: unknown) =>
      Promise.reject(wasResetAtOnce(error) ? buildHangUp() : error),
    )
    try {
      assertPortFitsTlsSetting(ctx, node, port)
      return tlsSettings ? await wrapInTls(plainSocket, tlsSettings, certHostNames, timeLimitMs) : plainSocket
    } catch (error) {
      plainSocket.on('error', () => {}).destroy()
      throw error instanceof TlsHangUpError ? buildHangUp() : error
    }
  }
  const openDefault = () => open(connect, timeoutMs)
  const reopen = (): Promise<Duplex> =>
    connectPastProxy
      ? open(connectPastProxy, timeoutMs / 4).catch((error: unknown) =>
          error instanceof PortClosedError ? Promise.reject(error) : reopenOtherWay(),
        )
      : reopenOtherWay()
  function reopenOtherWay(): Promise<Duplex> {
    // Beside a server that listens on one address, another one may have the same port.
    const setup = ctx.setupAtLogin?.get(node)
    const hasBindAddress = (port === setup?.secureClientPort ? setup.secureClientHost : setup?.clientHost) !== undefined
    // Only the usual way proves by a refusal that the server has stopped meanwhile.
    return connectOtherWay && !hasBindAddress ? open(connectOtherWay, timeoutMs / 4).catch(openDefault) : openDefault()
  }
  const firstSocket = await openDefault().catch((error: unknown) => {
    if (error instanceof ZookeeperHangsUpError) return reopen()
    throw error
  })
  const ssh = getTunnelSshConnection(firstSocket)
  const socket = withSecondTry(firstSocket, () => (ssh?.dropped ? Promise.reject(ssh.dropped) : reopen()), buildHangUp)
  return ssh ? rememberTunnelSshConnection(ssh, socket) : socket
}

/** If the server is faster than sshd, that reports a failed connection, in the words of strerror. */
const wasResetAtOnce = (error: unknown): boolean =>
  error instanceof NodeUnreachableError &&
  /(: Broken pipe|: Connection reset by peer|ECONNRESET.*)$/.test(error.message)

function hangsUpError(node: NodeName, { port, connectOtherWay: viaSsh }: ZookeeperClientPort): ZookeeperHangsUpError {
  const listClientsCommand = shell`ss -tnp dport = :${port}`
  const causesText = `at maxClientCnxns${viaSsh ? '' : ', or if only one side uses TLS'}`
  return new ZookeeperHangsUpError(node, {
    what: `ZooKeeper on ${node} can't be asked: it closes connections without an answer, as it does ${causesText}`,
    next: [
      suggest`see which program holds the connections, and restart that:  ${viaSsh ? shell`dcosctl node exec ${node} --sudo -- ${listClientsCommand}` : listClientsCommand}`,
    ],
  })
}

/**
 * Starts TLS on a plain socket. The certificate must be for `serverName` if that is set, else for one of `hostNames`.
 * @throws ZookeeperTlsError, OperationError, DcosctlError USAGE for files that can't be used
 */
async function wrapInTls(
  plainSocket: Duplex,
  tls: ZookeeperTlsSettings,
  hostNames: readonly string[],
  timeoutMs: number,
): Promise<Duplex> {
  plainSocket.on('error', () => {})
  const context = await loadZookeeperTlsContext(tls, process.env)
  const tlsOptions = { context, hostNames: tls.serverName === undefined ? hostNames : [tls.serverName], timeoutMs }
  const tlsSocket = await withSshFailureDetection(plainSocket, startTls(plainSocket, tlsOptions))
  const sshConnection = getTunnelSshConnection(plainSocket)
  return sshConnection ? rememberTunnelSshConnection(sshConnection, tlsSocket) : tlsSocket
}

/** A server just hangs up on the wrong protocol, as if it were down. Its zoo.cfg tells the difference. */
function assertPortFitsTlsSetting(ctx: SocketContext, node: NodeName, clientPort: number): void {
  const serverSetup = ctx.setupAtLogin?.get(node)
  if (!serverSetup) return
  const { tls } = ctx.file.zookeeper
  if (!tls && clientPort === serverSetup.secureClientPort)
    throw new ZookeeperTlsError(
      `port ${clientPort} takes only TLS`,
      suggest`add to the cluster file:  zookeeper: { tls: { ca: FILE, cert: FILE, key: FILE } }`,
    )
  // A stopped server has no properties, and one of them may turn TLS on.
  if (
    tls &&
    clientPort === serverSetup.clientPort &&
    serverSetup.properties &&
    !isZooFlagOn(getZookeeperProperty(serverSetup, 'client.portUnification'))
  )
    throw new ZookeeperTlsError(
      `port ${clientPort} takes no TLS`,
      serverSetup.secureClientPort === undefined
        ? 'remove zookeeper.tls from the cluster file'
        : suggest`set for ${node} in the cluster file:  clientPort: ${serverSetup.secureClientPort}`,
    )
}
