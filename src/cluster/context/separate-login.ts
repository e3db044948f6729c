// Opens a second SSH connection to a node, separate from the shared one.

import type { Host } from '../../clients/ssh/host.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from './cluster-context.ts'
import { createClusterContext } from './open.ts'

/** Runs `work` on a new connection, and then cuts it as if the network had failed. */
export async function withSeparateSshConnection<T>(
  ctx: ClusterContext,
  name: NodeName,
  work: (host: Host) => Promise<T>,
): Promise<T> {
  const separate = createClusterContext(ctx.file, process.env)
  const node = ctx.nodes.get(name)
  if (node?.role === 'agent') separate.addAgents([node])
  try {
    return await work(await separate.hosts.host(name))
  } finally {
    await separate.close()
  }
}
