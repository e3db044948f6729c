// Detects that ZooKeeper has lost many znodes since a backup, for example by restarting empty.

import { formatUtcMinute } from '../base/text/format.ts'
import { suggest } from '../base/text/suggestion.ts'
import type { ZookeeperServerState } from '../clients/zookeeper/session/four-letter.ts'
import { type ClusterContext, listMasterNames } from '../cluster/context/cluster-context.ts'
import { fetchZookeeperState } from '../cluster/discovery/zookeeper-server.ts'
import { formatHex } from '../formats/zookeeper/damage.ts'
import { exceedsShrinkLimit } from '../store/shrunk.ts'
import type { CauseFoundByRule } from './causes/cause.ts'
import type { BackedUpZnodeTreeSize, ZnodeTreeSize } from './status/backup-status.ts'

export const znodesLostCauseId = 'znodes-lost'

/**
 * Returns the znode count and zxid of the server with the most znodes. A loss on a single server is reported as a
 * disagreement instead.
 */
export function getLargestZnodeTreeSize(serverStates: readonly ZookeeperServerState[]): ZnodeTreeSize {
  const [serverWithMostZnodes] = serverStates.toSorted((a, b) => (b.znodes ?? 0) - (a.znodes ?? 0))
  return serverWithMostZnodes ? { znodes: serverWithMostZnodes.znodes, zxid: formatHex(serverWithMostZnodes.zxid) } : {}
}

/** Returns the current size of the tree, ignoring servers that don't answer. */
export async function readLiveZnodeTreeSize(ctx: ClusterContext): Promise<ZnodeTreeSize> {
  const serverResults = await Promise.allSettled(listMasterNames(ctx).map(name => fetchZookeeperState(ctx, name)))
  return getLargestZnodeTreeSize(serverResults.flatMap(result => (result.status === 'fulfilled' ? [result.value] : [])))
}

/**
 * The share and the number of znodes that must both be gone to count as a loss. The thresholds are our own: znodes of
 * tasks and sessions come and go, but not this many.
 */
const lossThreshold = { share: 0.3, minCount: 100 }

/** An empty server counts up to five. */
const withoutOwnZnodes = (count: number): number => Math.max(0, count - 5)

/**
 * Describes a large loss of znodes since a backup. A small tree can't reach the threshold, so shrinking with a lower
 * zxid also counts: the zxid normally only grows, even across a restore.
 */
export function describeZnodeLoss(
  liveTree: ZnodeTreeSize,
  backedUpTree: BackedUpZnodeTreeSize | null | undefined,
): readonly CauseFoundByRule[] {
  if (liveTree.znodes === undefined || backedUpTree?.znodes === undefined) return []
  const hasLostManyZnodes =
    backedUpTree.znodes - liveTree.znodes >= Math.max(lossThreshold.minCount, backedUpTree.znodes * lossThreshold.share)
  const isZxidLower =
    liveTree.zxid !== undefined && backedUpTree.zxid !== undefined && BigInt(liveTree.zxid) < BigInt(backedUpTree.zxid)
  const hasShrunk = exceedsShrinkLimit(withoutOwnZnodes(liveTree.znodes), withoutOwnZnodes(backedUpTree.znodes))
  if (!hasLostManyZnodes && !(isZxidLower && hasShrunk)) return []
  const znodeCountsText = `ZooKeeper has ${liveTree.znodes} znodes; at ${formatUtcMinute(backedUpTree.finished)} it had ${backedUpTree.znodes}.`
  const lowerZxidText = ` Its zxid is lower than in backup ${backedUpTree.backup} (${liveTree.zxid}, was ${backedUpTree.zxid}): it may have come back empty.`
  return [
    {
      says: isZxidLower ? znodeCountsText + lowerZxidText : znodeCountsText,
      next: [
        suggest`see what is missing:  dcosctl backup diff ${backedUpTree.backup}`,
        ...(isZxidLower
          ? [suggest`see what a restore would do:  dcosctl restore ${backedUpTree.backup} --only zookeeper --plan`]
          : []),
        suggest`or, if that is meant, take a backup:  dcosctl backup`,
      ],
    },
  ]
}
