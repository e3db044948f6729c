// Restores a subtree of ZooKeeper through its API.

import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { opCodes } from '../../../clients/zookeeper/batch/protocol.ts'
import { readDataVersion, statBytes } from '../../../clients/zookeeper/batch/stat.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { findOldestZookeeperVersion } from '../../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { lockZnodePaths, parseFencingTokenCounter } from '../../../cluster/lock/zookeeper/format.ts'
import type { SubtreeRestore } from '../../../plan/actions/restore.ts'
import { backUpLaterWrites } from '../further-backup.ts'
import { type LockFenceZnode, WriteAfterLostLockError } from './apply.ts'
import { supportsContainerZnodes } from './changes.ts'
import { isSubtreeDiffEmpty, type SubtreeDiff, type SubtreeRestoreModeAndCutoff } from './compare.ts'
import { createProgressReporter } from './counters.ts'
import { readBackedUpSubtree } from './read-subtree.ts'
import { compareSubtree, reconcileSubtree } from './reconcile-subtree.ts'

export const toRestoreModeAndCutoff = ({
  how,
  removesUpTo,
  skipCountersAbove,
}: SubtreeRestore): SubtreeRestoreModeAndCutoff => ({
  mode: how,
  removesUpTo: BigInt(removesUpTo),
  skipCountersAbove,
})

async function findDifference(ctx: ClusterContext, restore: SubtreeRestore): Promise<SubtreeDiff> {
  const { wanted, login } = await readBackedUpSubtree(ctx, restore)
  const compare = (client: BatchClient) => compareSubtree(client, wanted, toRestoreModeAndCutoff(restore))
  return (await withBatchClient(ctx, compare, login)).difference
}

export const restoreSubtreeHandler: ActionHandler<'restore-subtree'> = {
  probe: async (action, ctx) => (isSubtreeDiffEmpty(await findDifference(ctx, action)) ? 'in-place' : 'absent'),

  async perform(action, ctx, stepContext) {
    await backUpLaterWrites(ctx, stepContext, async savedZxid => {
      const { newestReplacedZxid, replacesChangedAcl } = await findDifference(ctx, action)
      return newestReplacedZxid > savedZxid || replacesChangedAcl
    })

    const { token, signal, log } = stepContext
    const { wanted, login } = await readBackedUpSubtree(ctx, action)
    const applyOptions = {
      supportsContainers: supportsContainerZnodes(await findOldestZookeeperVersion(ctx)),
      signal,
      log,
      onProgress: createProgressReporter(log),
    }
    const { created, set, acls, removed, counted } = await withBatchClient(
      ctx,
      async client =>
        reconcileSubtree(client, wanted, toRestoreModeAndCutoff(action), {
          ...applyOptions,
          lockFence: await readLockFenceZnode(client, token),
        }),
      { signal, ...login },
    )
    return `znodes: ${created} created, ${set} updated, ${removed} deleted; ${acls} ACLs and ${counted} sequence counters set`
  },
}

/**
 * Returns the path and version of the lock's token znode, which each write checks to be sure that no other run has
 * taken the lock.
 * @throws WriteAfterLostLockError
 */
export async function readLockFenceZnode(client: BatchClient, fencingToken: number): Promise<LockFenceZnode> {
  const body = await client.call(opCodes.getData, 'get', writer => writer.string(lockZnodePaths.token).boolean(false))
  const tokenInZookeeper = parseFencingTokenCounter(body.buffer() ?? Buffer.alloc(0))
  if (tokenInZookeeper !== fencingToken)
    throw new WriteAfterLostLockError(`another run has the lock (token ${tokenInZookeeper}, ours is ${fencingToken})`)
  return { path: lockZnodePaths.token, version: readDataVersion(body.bytes.subarray(body.pos, body.pos + statBytes)) }
}
