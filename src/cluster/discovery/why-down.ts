// Suggests what to do about ZooKeeper servers that are out of the quorum.

import { setTimeout as pause } from 'node:timers/promises'
import type { Suggestion } from '../../base/text/suggestion.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getClusterKindAdapter } from '../context/kind.ts'
import { AwaitingQuorumError, fetchZookeeperState } from './zookeeper-server.ts'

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
export const suggestZookeeperFix = (ctx: ClusterContext, out: readonly NodeName[]): Promise<Suggestion> =>
  getClusterKindAdapter(ctx).suggestZookeeperFix(ctx, out, node => isWaitingForQuorum(ctx, node))
