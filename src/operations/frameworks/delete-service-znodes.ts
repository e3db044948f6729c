// Deletes a removed framework's znodes, by restoring an empty subtree in mirror mode.

import { OperationError } from '../../base/errors.ts'
import type { BatchClient } from '../../clients/zookeeper/batch/client.ts'
import type { ActionHandler } from '../../cluster/context/cluster-context.ts'
import { withBatchClient } from '../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { pathToByteString } from '../../formats/zookeeper/znode-path.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { SubtreeRestoreModeAndCutoff } from '../restore/subtree/compare.ts'
import type { DesiredSubtree } from '../restore/subtree/desired-subtree.ts'
import { compareSubtree, reconcileSubtree } from '../restore/subtree/reconcile-subtree.ts'
import { readLockFenceZnode } from '../restore/subtree/restore-subtree.ts'
import { assertFrameworkNotInUse } from './discover-frameworks.ts'

const emptySubtree = ({ path }: ActionOf<'delete-service-znodes'>): DesiredSubtree => ({
  root: pathToByteString(path),
  znodes: new Map(),
  ancestors: [],
  ephemerals: new Set(),
  members: 0,
})

const mirrorRule = ({ upTo }: ActionOf<'delete-service-znodes'>): SubtreeRestoreModeAndCutoff => ({
  mode: 'mirror',
  removesUpTo: BigInt(upTo),
})

export const deleteServiceZnodesHandler: ActionHandler<'delete-service-znodes'> = {
  async probe(action, ctx) {
    const countAndObstacle = await withBatchClient(ctx, batchClient => countRemaining(batchClient, action))
    if (countAndObstacle.znodes === 0) return 'in-place'
    return countAndObstacle.obstacle === undefined ? 'absent' : { unclear: countAndObstacle.obstacle }
  },

  async perform(action, ctx, { token, signal, log }) {
    await assertFrameworkNotInUse(ctx, { framework: action.framework, roles: [] })
    const deleteZnodes = async (batchClient: BatchClient) => {
      const { obstacle } = await countRemaining(batchClient, action)
      if (obstacle !== undefined) throw new OperationError(`${obstacle}. None was deleted`)
      const reconcileOpts = {
        lockFence: await readLockFenceZnode(batchClient, token),
        supportsContainers: false,
        signal,
        log,
      }
      const { removed } = await reconcileSubtree(batchClient, emptySubtree(action), mirrorRule(action), reconcileOpts)
      const remaining = await countRemaining(batchClient, action)
      if (remaining.znodes > 0) throw new OperationError(`${remaining.znodes} znodes are still in ${action.path}`)
      return `znodes deleted: ${removed}`
    }
    return withBatchClient(ctx, deleteZnodes, { signal })
  },
}

/** Counts the remaining znodes. `obstacle` is set if the framework may still be alive; then nothing is deleted. */
async function countRemaining(
  batchClient: BatchClient,
  action: ActionOf<'delete-service-znodes'>,
): Promise<{ znodes: number; obstacle?: string }> {
  const { difference } = await compareSubtree(batchClient, emptySubtree(action), mirrorRule(action))
  const { liveTree: liveSubtree, kept, unreadable } = difference
  const znodes = liveSubtree.znodeCount + unreadable.length
  if (unreadable.length > 0) return { znodes, obstacle: `${unreadable.length} znodes in ${action.path} can't be read` }
  if (kept.ephemeralCount > 0) return { znodes, obstacle: `a client is connected and holds znodes in ${action.path}` }
  if (kept.later.length > 0)
    return { znodes, obstacle: `${kept.later.length} znodes in ${action.path} were created after the plan was made` }
  return { znodes }
}
