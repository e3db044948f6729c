// Compares a subtree and applies the diff, starting over if another client writes there.
import { errorMessage, OperationError } from '../../../base/errors.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { opCodes, readAcl } from '../../../clients/zookeeper/batch/protocol.ts'
import { readAclVersion } from '../../../clients/zookeeper/batch/stat.ts'
import { isAboveQuotas } from '../../../clients/zookeeper/protected-paths.ts'
import { NoAuthError, NoNodeError } from '../../../clients/zookeeper/session/errors.ts'
import { isAclOfUnfinishedRestore } from '../../../clients/zookeeper/temporary-acl.ts'
import { type WalkedZnode, walkZnodes } from '../../../clients/zookeeper/walk/walk.ts'
import { type ApplySubtreeOptions, applySubtreeDiff, ConcurrentZnodeChangeError } from './apply.ts'
import {
  type AncestorZnodeState,
  isSubtreeDiffEmpty,
  SubtreeComparer,
  type SubtreeDiff,
  type SubtreeRestoreModeAndCutoff,
} from './compare.ts'
import type { DesiredSubtree, DesiredZnode } from './desired-subtree.ts'

export interface SubtreeComparison {
  readonly difference: SubtreeDiff
  /** Znodes that were created after this zxid were not compared. */
  readonly upTo: bigint
  /** The paths that our credentials may not read. */
  readonly unreadablePaths: readonly string[]
}

/** Compares the wanted znodes with ZooKeeper, without changing anything. */
export async function compareSubtree(
  client: BatchClient,
  subtree: DesiredSubtree,
  modeAndCutoff: SubtreeRestoreModeAndCutoff,
  onZnode?: (znode: WalkedZnode) => void,
): Promise<SubtreeComparison> {
  await client.sync()
  const ancestorStates = await Promise.all(subtree.ancestors.map(async ancestor => inspectAncestor(client, ancestor)))
  const comparer = new SubtreeComparer(subtree, modeAndCutoff)
  const { bounds, unreadable } = await walkZnodes(client, subtree.root, {
    isWanted: path => comparer.wants(path) || isAboveQuotas(path, subtree.chroot),
    onZnode: liveZnode => {
      comparer.see(liveZnode)
      onZnode?.(liveZnode)
    },
  })
  return { difference: comparer.result(unreadable, ancestorStates), upTo: bounds.last, unreadablePaths: unreadable }
}

/**
 * Checks whether an ancestor of the subtree exists, which is all that is required. If an interrupted restore created
 * it, it may still need its real ACL.
 */
async function inspectAncestor(client: BatchClient, znode: DesiredZnode): Promise<AncestorZnodeState> {
  const { path } = znode
  try {
    const reply = await client.call(opCodes.getAcl, 'getAcl', writer => writer.string(path))
    const acl = readAcl(reply)
    return {
      znode,
      is: isAclOfUnfinishedRestore(acl)
        ? { temporaryAclVersion: readAclVersion(reply.bytes.subarray(reply.pos, reply.end)) }
        : 'there',
    }
  } catch (error) {
    if (error instanceof NoNodeError) return { znode, is: 'missing' }
    if (error instanceof NoAuthError) return { znode, is: 'there' }
    throw error
  }
}

/** Thrown if another client keeps changing the same znodes faster than the restore can compare them. */
export class TooManyConflictsError extends OperationError {
  override readonly name = 'TooManyConflictsError'
}

const maxAttempts = 5

/** The number of changes of each kind that a restore made. */
export type SubtreeRestoreCounts = Readonly<Record<'created' | 'set' | 'acls' | 'removed' | 'counted', number>>

/**
 * Makes ZooKeeper match the wanted subtree, retrying after conflicts.
 * @throws TooManyConflictsError after several attempts; WriteAfterLostLockError; ZookeeperConnectionLostError; ZooKeeperError
 */
export async function reconcileSubtree(
  client: BatchClient,
  subtree: DesiredSubtree,
  modeAndCutoff: SubtreeRestoreModeAndCutoff,
  options: ApplySubtreeOptions & { readonly log: (text: string) => void },
): Promise<SubtreeRestoreCounts> {
  const appliedCounts = { create: 0, set: 0, acl: 0, remove: 0, check: 0 }
  const raisedCounterPaths = new Set<string>()
  const onApplied: ApplySubtreeOptions['onApplied'] = change => {
    if (change.kind === 'count') raisedCounterPaths.add(change.parent)
    else appliedCounts[change.kind] += 1
  }
  for (let attemptNumber = 1; ; attemptNumber++) {
    const { difference } = await compareSubtree(client, subtree, modeAndCutoff)
    if (isSubtreeDiffEmpty(difference)) break
    try {
      await applySubtreeDiff(client, difference, { ...options, onApplied })
      break
    } catch (error) {
      if (!(error instanceof ConcurrentZnodeChangeError)) throw error
      if (attemptNumber === maxAttempts)
        throw new TooManyConflictsError(
          `${errorMessage(error)}, in each of ${maxAttempts} tries. Stop the client that writes there`,
          {
            cause: error,
          },
        )
      options.log(`compared again: ${errorMessage(error)}`)
    }
  }
  return {
    created: appliedCounts.create,
    set: appliedCounts.set,
    acls: appliedCounts.acl,
    removed: appliedCounts.remove,
    counted: raisedCounterPaths.size,
  }
}
