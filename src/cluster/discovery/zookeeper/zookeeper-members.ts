// Asks all ZooKeeper servers for their state, and suggests what to do about those that are out of the quorum.

import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage } from '../../../base/errors.ts'
import type { Suggestion } from '../../../base/text/suggestion.ts'
import { isLeaderMode, type ZookeeperServerState } from '../../../clients/zookeeper/session/four-letter.ts'
import { hasFollowerCaughtUp, type ZookeeperMemberStatus } from '../../../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { getClusterKindAdapter, isObserver } from '../../context/kind.ts'
import { provesServiceDown } from '../outage.ts'
import { AwaitingQuorumError, fetchZookeeperState, type ZookeeperQueryContext } from './zookeeper-server.ts'

type ProbeResult = ZookeeperServerState | { readonly reason: string; readonly state: 'out' | 'unknown' }

/**
 * Returns whether each ZooKeeper server leads, is in sync, is behind or is out of the quorum. Reads the leader's zxid
 * before asking the followers again, so that one that is in sync has reached it by then.
 */
export async function fetchZookeeperMembers(
  ctx: ZookeeperQueryContext,
  memberNames: readonly NodeName[],
): Promise<readonly ZookeeperMemberStatus[]> {
  const firstProbes = await Promise.all(memberNames.map(async name => ({ name, probe: await probeServer(ctx, name) })))
  const leaderState = firstProbes.map(({ probe }) => probe).find(state => 'mode' in state && isLeaderMode(state.mode))
  const leaderZxid = leaderState && 'zxid' in leaderState ? leaderState.zxid : 0n
  return Promise.all(
    firstProbes.map(async ({ name, probe: firstProbe }): Promise<ZookeeperMemberStatus> => {
      if ('mode' in firstProbe && isLeaderMode(firstProbe.mode)) return { name, state: 'leads' }
      const latestProbe = 'reason' in firstProbe ? firstProbe : await probeServer(ctx, name)
      if ('reason' in latestProbe) return { name, ...latestProbe }
      const mayBeUnlistedObserver = latestProbe.mode === 'observer' && !getClusterKindAdapter(ctx).knowsAllServers(ctx)
      if (latestProbe.mode !== (isObserver(ctx, name) ? 'observer' : 'follower') && !mayBeUnlistedObserver)
        return { name, state: 'out', reason: latestProbe.mode }
      return { name, state: hasFollowerCaughtUp(latestProbe.zxid, leaderZxid) ? 'in-sync' : 'behind' }
    }),
  )
}

const probeServer = (ctx: ZookeeperQueryContext, node: NodeName): Promise<ProbeResult> =>
  fetchZookeeperState(ctx, node).catch((error: unknown) => ({
    reason: errorMessage(error),
    state: provesServiceDown(error) ? 'out' : 'unknown',
  }))

/**
 * The time that a ZooKeeper server gets to say that it lacks a quorum. Such a server answers at once, and we have
 * already waited for a frozen one.
 */
const answerTimeoutMs = 2000

/** Returns true if the server is running and only lacks a quorum. */
export const isWaitingForQuorum = (ctx: ClusterContext, node: NodeName): Promise<boolean> =>
  Promise.race([
    fetchZookeeperState(ctx, node).then(
      () => false,
      (error: unknown) => error instanceof AwaitingQuorumError,
    ),
    pause(answerTimeoutMs, false, { ref: false }),
  ])

/**
 * Suggests a fix for ZooKeeper servers that are out of the quorum. Never suggests restarting one that only lacks a
 * quorum, like the third server when two of three are down.
 */
export const suggestZookeeperFix = (ctx: ClusterContext, outOfQuorumNames: readonly NodeName[]): Promise<Suggestion> =>
  getClusterKindAdapter(ctx).suggestZookeeperFix(ctx, outOfQuorumNames, node => isWaitingForQuorum(ctx, node))
