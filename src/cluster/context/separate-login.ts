// Opens SSH connections beside the shared ones: a second one to a node, or one to a host outside the cluster.

import { refusedError } from '../../base/errors.ts'
import { HostKeyChangedError } from '../../clients/ssh/errors.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { suggestRemovingHostKey } from '../../clients/ssh/host-key-errors.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from './cluster-context.ts'
import { listMastersWithShell } from './kind.ts'
import { createClusterContext, openOtherHost } from './open.ts'

/** Runs `useHost` on a new connection, and then cuts it as if the network had failed. */
export async function withSeparateSshConnection<T>(
  ctx: ClusterContext,
  nodeName: NodeName,
  useHost: (host: Host) => Promise<T>,
): Promise<T> {
  await using separateClusterContext = createClusterContext(ctx.file, process.env, ctx.reporter)
  const clusterNode = ctx.nodes.get(nodeName)
  if (clusterNode?.role === 'agent') separateClusterContext.addAgents([clusterNode])
  return await useHost(await separateClusterContext.hosts.host(nodeName))
}

/** Runs `work` on a host that the operator has named. A master is identified as always, any other by its host key. */
export async function withAnyHost<T>(ctx: ClusterContext, name: string, work: (host: Host) => Promise<T>): Promise<T> {
  const { file } = ctx
  const master = file.masters.find(listedMaster => listedMaster.name === name || listedMaster.address === name)
  if (master && listMastersWithShell(ctx).includes(master.name)) return work(await ctx.hosts.host(master.name))
  const hostAddress = Object.keys(file.nodes).find(nodeAddress => file.nodes[nodeAddress]?.name === name) ?? name
  const { host = hostAddress, port, user, jump } = file.nodes[hostAddress] ?? {}
  await using hostPool = openOtherHost(
    file,
    { name, address: hostAddress, host, port, user, jumpHosts: jump },
    process.env,
  )
  try {
    return await work(await hostPool.host(name))
  } catch (error) {
    if (!(error instanceof HostKeyChangedError) || !error.offered) throw error
    // `node trust`, which the error suggests, knows only the cluster's nodes.
    throw refusedError(error.message, ...suggestRemovingHostKey(name, error.offered))
  }
}
