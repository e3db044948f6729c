// Suggests what to do about ZooKeeper servers that are out of the quorum.

import { setTimeout as pause } from 'node:timers/promises'
import type { NodeName } from '../../plan/types.ts'
import type { HostsContext } from '../context/cluster-kind.ts'
import { getClusterKind } from '../context/kind.ts'
import { AwaitingQuorumError, fetchZookeeperState } from './zookeeper-server.ts'

/** A server that is waiting for a quorum answers at once, and we have already waited for a frozen one. */
const answerTimeoutMs = 2000

/** Returns true if the server is running and only lacks a quorum. */
export const isWaitingForQuorum = (ctx: HostsContext, node: NodeName): Promise<boolean> =>
  Promise.race([
    fetchZookeeperState(ctx, node).then(
      () => false,
      (error: unknown) => error instanceof AwaitingQuorumError,
    ),
    pause(answerTimeoutMs, false, { ref: false }),
  ])

/** Never suggests restarting a server that only lacks a quorum, like the third server when two of three are down. */
export const suggestZookeeperFix = (ctx: HostsContext, out: readonly NodeName[]): Promise<string> =>
  getClusterKind(ctx).suggestZookeeperFix(ctx, out, node => isWaitingForQuorum(ctx, node))
