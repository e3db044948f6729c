// Lists each master's state, even if other masters are down.

import { because } from '../../base/errors.ts'
import type { World } from '../../cluster/context/world.ts'
import { leadsOf, marathonLeaderAddress } from '../../cluster/discovery/leaders.ts'
import { healthOf } from '../../cluster/discovery/master-health.ts'
import { askNode } from '../../cluster/discovery/node.ts'
import { isConnectionFailure } from '../../cluster/discovery/outage.ts'
import { serverState } from '../../cluster/discovery/zookeeper-server.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ListedNode } from './listed-node.ts'

export async function listMasters(world: World): Promise<readonly ListedNode[]> {
  const marathonAt = marathonLeaderAddress(world)
  return Promise.all(world.file.masters.map(master => listMaster(world, master, marathonAt)))
}

async function listMaster(
  world: World,
  { name, address }: { readonly name: NodeName; readonly address: string },
  marathonAt: Promise<string | undefined>,
): Promise<ListedNode> {
  const [node, zookeeper, mesos] = await Promise.allSettled([
    askNode(world, name),
    serverState(world, name),
    healthOf(world, name),
  ])
  const mode = zookeeper.status === 'fulfilled' ? zookeeper.value.mode : undefined
  const health = mesos.status === 'fulfilled' ? mesos.value : undefined
  const leads = leadsOf(mode, health?.standing, (await marathonAt) === address)
  const master = { name, address, role: 'master', leads, used: null } as const
  if (node.status === 'rejected')
    return { ...master, version: null, state: 'unreachable', reason: because(node.reason) }
  const errors = [zookeeper, mesos].flatMap((one): unknown[] => (one.status === 'rejected' ? [one.reason] : []))
  const failed = errors.map(because)
  if (health?.recovered === false) failed.push('its Mesos master has not recovered its registry')
  const version = node.value.version ?? null
  if (failed.length === 0) return { ...master, version, state: 'active' }
  const isUnknown = errors.every(isConnectionFailure) && health?.recovered !== false
  return { ...master, version, state: isUnknown ? 'unreachable' : 'not active', reason: failed.join('; ') }
}
