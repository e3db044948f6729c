// Opens a socket to the client port of one ZooKeeper server. Sessions and four-letter words all start here.

import type { Duplex } from 'node:stream'
import type { NodeName } from '../../plan/types.ts'
import type { ContextWithSshHosts } from '../context/cluster-kind.ts'
import { getZookeeperServerSettings } from '../context/kind.ts'

/** @throws PortClosedError, and errors of the connection to the node */
export async function openZookeeperSocket(
  ctx: ContextWithSshHosts,
  node: NodeName,
  timeoutMs: number,
): Promise<Duplex> {
  const { port, loopback = false } = getZookeeperServerSettings(ctx, node)
  return (await ctx.hosts.host(node)).connect(port, { timeoutMs, loopback })
}
