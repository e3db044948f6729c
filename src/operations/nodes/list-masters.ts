// Lists each master's state, even if other masters are down.

import { errorMessage } from '../../base/errors.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { listServicesLedByMaster, tryFetchMarathonLeaderAddress } from '../../cluster/discovery/leaders.ts'
import { getMasterHealth } from '../../cluster/discovery/mesos/master-health.ts'
import { fetchNodeStatus } from '../../cluster/discovery/nodes/node.ts'
import { isConnectionFailure } from '../../cluster/discovery/outage.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ListedNode } from './listed-node.ts'

export async function listMasters(ctx: ClusterContext): Promise<readonly ListedNode[]> {
  const marathonLeaderPromise = tryFetchMarathonLeaderAddress(ctx)
  return Promise.all(ctx.file.masters.map(master => listMaster(ctx, master, marathonLeaderPromise)))
}

async function listMaster(
  ctx: ClusterContext,
  { name, address }: { readonly name: NodeName; readonly address: string },
  marathonLeaderPromise: Promise<string | undefined>,
): Promise<ListedNode> {
  const [settledNodeStatus, settledZookeeper, settledMesosHealth] = await Promise.allSettled([
    fetchNodeStatus(ctx, name),
    fetchZookeeperState(ctx, name),
    getMasterHealth(ctx, name),
  ])
  const zookeeperMode = settledZookeeper.status === 'fulfilled' ? settledZookeeper.value.mode : undefined
  const mesosHealth = settledMesosHealth.status === 'fulfilled' ? settledMesosHealth.value : undefined
  const leads = listServicesLedByMaster(zookeeperMode, mesosHealth?.state, (await marathonLeaderPromise) === address)
  const commonFields = { name, address, role: 'master', leads, used: null } as const
  if (settledNodeStatus.status === 'rejected')
    return { ...commonFields, version: null, state: 'unreachable', reason: errorMessage(settledNodeStatus.reason) }
  const serviceErrors = [settledZookeeper, settledMesosHealth].flatMap((serviceResult): unknown[] =>
    serviceResult.status === 'rejected' ? [serviceResult.reason] : [],
  )
  const problems = serviceErrors.map(errorMessage)
  if (mesosHealth?.recovered === false) problems.push('its Mesos master has not recovered its registry')
  const version = settledNodeStatus.value.version ?? null
  if (problems.length === 0) return { ...commonFields, version, state: 'active' }
  const isUnreachable = serviceErrors.every(isConnectionFailure) && mesosHealth?.recovered !== false
  return { ...commonFields, version, state: isUnreachable ? 'unreachable' : 'not active', reason: problems.join('; ') }
}
