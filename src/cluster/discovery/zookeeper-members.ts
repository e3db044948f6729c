// Asks all ZooKeeper servers for their state.

import { errorMessage } from '../../base/errors.ts'
import { isLeaderMode } from '../../clients/zookeeper/session/four-letter.ts'
import { hasFollowerCaughtUp, type ZookeeperMemberStatus } from '../../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getClusterKindAdapter, isObserver } from '../context/kind.ts'
import { provesServiceDown } from './outage.ts'
import { fetchZookeeperState } from './zookeeper-server.ts'

type HostsContext = Pick<ClusterContext, 'hosts' | 'cache' | 'file'>
type ProbeResult =
  | Awaited<ReturnType<typeof fetchZookeeperState>>
  | { readonly why: string; readonly stands: 'out' | 'unknown' }

/**
 * Returns whether each ZooKeeper server leads, is in sync, is behind or is out of the quorum. Reads the leader's zxid
 * before asking the followers again, so that one that is in sync has reached it by then.
 */
export async function fetchZookeeperMembers(
  ctx: HostsContext,
  names: readonly NodeName[],
): Promise<readonly ZookeeperMemberStatus[]> {
  const probes = await Promise.all(names.map(async name => ({ name, state: await probeServer(ctx, name) })))
  const leader = probes.map(({ state }) => state).find(state => 'mode' in state && isLeaderMode(state.mode))
  const written = leader && 'zxid' in leader ? leader.zxid : 0n
  return Promise.all(
    probes.map(async ({ name, state }): Promise<ZookeeperMemberStatus> => {
      if ('mode' in state && isLeaderMode(state.mode)) return { name, stands: 'leads' }
      const current = 'why' in state ? state : await probeServer(ctx, name)
      if ('why' in current) return { name, ...current }
      const mayObserve = current.mode === 'observer' && !getClusterKindAdapter(ctx).knowsAllServers(ctx)
      if (current.mode !== (isObserver(ctx, name) ? 'observer' : 'follower') && !mayObserve)
        return { name, stands: 'out', why: current.mode }
      return { name, stands: hasFollowerCaughtUp(current.zxid, written) ? 'in-sync' : 'behind' }
    }),
  )
}

const probeServer = (ctx: HostsContext, name: NodeName): Promise<ProbeResult> =>
  fetchZookeeperState(ctx, name).catch((error: unknown) => ({
    why: errorMessage(error),
    stands: provesServiceDown(error) ? 'out' : 'unknown',
  }))
