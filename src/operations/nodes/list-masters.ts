// Lists each master's state, even if other masters are down.

import { errorMessage } from '../../base/errors.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { listServicesLedByMaster, tryFetchMarathonLeaderAddress } from '../../cluster/discovery/leaders.ts'
import { getMasterHealth } from '../../cluster/discovery/master-health.ts'
import { fetchNodeStatus } from '../../cluster/discovery/node.ts'
import { isConnectionFailure } from '../../cluster/discovery/outage.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper-server.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ListedNode } from './listed-node.ts'

export async function listMasters(ctx: ClusterContext): Promise<readonly ListedNode[]> {
  const marathonAt = tryFetchMarathonLeaderAddress(ctx)
  return Promise.all(ctx.file.masters.map(master => listMaster(ctx, master, marathonAt)))
}

async function listMaster(
  ctx: ClusterContext,
  { name, address }: { readonly name: NodeName; readonly address: string },
  marathonAt: Promise<string | undefined>,
): Promise<ListedNode> {
  const [node, zookeeper, mesos] = await Promise.allSettled([
    fetchNodeStatus(ctx, name),
    fetchZookeeperState(ctx, name),
    getMasterHealth(ctx, name),
  ])
  const mode = zookeeper.status === 'fulfilled' ? zookeeper.value.mode : undefined
  const health = mesos.status === 'fulfilled' ? mesos.value : undefined
  const leads = listServicesLedByMaster(mode, health?.standing, (await marathonAt) === address)
  const master = { name, address, role: 'master', leads, used: null } as const
  if (node.status === 'rejected')
    return { ...master, version: null, state: 'unreachable', reason: errorMessage(node.reason) }
  const errors = [zookeeper, mesos].flatMap((result): unknown[] =>
    result.status === 'rejected' ? [result.reason] : [],
  )
  const problems = errors.map(errorMessage)
  if (health?.recovered === false) problems.push('its Mesos master has not recovered its registry')
  const version = node.value.version ?? null
  if (problems.length === 0) return { ...master, version, state: 'active' }
  const isUnknown = errors.every(isConnectionFailure) && health?.recovered !== false
  return { ...master, version, state: isUnknown ? 'unreachable' : 'not active', reason: problems.join('; ') }
}
