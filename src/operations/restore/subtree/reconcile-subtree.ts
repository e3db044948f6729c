// Compares a subtree and applies the diff, starting over if another client writes there.
import { errorMessage, OperationError } from '../../../base/errors.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { opCodes, readAcl } from '../../../clients/zookeeper/batch/protocol.ts'
import { readAclVersion } from '../../../clients/zookeeper/batch/stat.ts'
import { isAboveQuotas } from '../../../clients/zookeeper/protected-paths.ts'
import { NoAuthError, NoNodeError } from '../../../clients/zookeeper/session/errors.ts'
import { isAclOfUnfinishedRestore } from '../../../clients/zookeeper/temporary-acl.ts'
import { type WalkedZnodeData, walkZnodes } from '../../../clients/zookeeper/walk/walk.ts'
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
  onZnode?: (znode: WalkedZnodeData) => void,
): Promise<SubtreeComparison> {
  const [hasMultiRead] = await Promise.all([client.hasMultiRead(), client.sync()])
  const ancestorStates = await Promise.all(subtree.ancestors.map(async ancestor => inspectAncestor(client, ancestor)))
  const comparer = new SubtreeComparer(subtree, modeAndCutoff)
  const { bounds: zxidBounds, unreadable } = await walkZnodes(client, subtree.root, {
    isWanted: path => comparer.wants(path) || isAboveQuotas(path, subtree.chroot),
    hasMultiRead,
    findAcl: (path, stat) => comparer.findAcl(path, stat),
    guessDataBytes(path) {
      const wanted = subtree.znodes.get(path)
      return wanted && (wanted.data?.length ?? 0)
    },
    onZnode: liveZnode => {
      comparer.see(liveZnode)
      onZnode?.(liveZnode)
    },
  })
  return { difference: comparer.result(unreadable, ancestorStates), upTo: zxidBounds.last, unreadablePaths: unreadable }
}

/**
 * Checks whether an ancestor of the subtree exists, which is all that is required. If an interrupted restore created
 * it, it may still need its real ACL.
 */
async function inspectAncestor(client: BatchClient, ancestorZnode: DesiredZnode): Promise<AncestorZnodeState> {
  const { path } = ancestorZnode
  try {
    const getAclReply = await client.call(opCodes.getAcl, 'getAcl', writer => writer.string(path))
    const liveAcl = readAcl(getAclReply)
    return {
      znode: ancestorZnode,
      is: isAclOfUnfinishedRestore(liveAcl)
        ? { temporaryAclVersion: readAclVersion(getAclReply.bytes.subarray(getAclReply.pos, getAclReply.end)) }
        : 'there',
    }
  } catch (error) {
    if (error instanceof NoNodeError) return { znode: ancestorZnode, is: 'missing' }
    if (error instanceof NoAuthError) return { znode: ancestorZnode, is: 'there' }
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
  desiredSubtree: DesiredSubtree,
  modeAndCutoff: SubtreeRestoreModeAndCutoff,
  applyOptions: ApplySubtreeOptions & { readonly log: (message: string) => void },
): Promise<SubtreeRestoreCounts> {
  const appliedCountByKind = { create: 0, set: 0, acl: 0, remove: 0, check: 0 }
  const raisedCounterPaths = new Set<string>()
  const onApplied: ApplySubtreeOptions['onApplied'] = appliedChange => {
    if (appliedChange.kind === 'count') raisedCounterPaths.add(appliedChange.parent)
    else appliedCountByKind[appliedChange.kind] += 1
  }
  for (let attemptNumber = 1; ; attemptNumber++) {
    const { difference } = await compareSubtree(client, desiredSubtree, modeAndCutoff)
    if (isSubtreeDiffEmpty(difference)) break
    try {
      await applySubtreeDiff(client, difference, { ...applyOptions, onApplied })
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
      applyOptions.log(`compared again: ${errorMessage(error)}`)
    }
  }
  return {
    created: appliedCountByKind.create,
    set: appliedCountByKind.set,
    acls: appliedCountByKind.acl,
    removed: appliedCountByKind.remove,
    counted: raisedCounterPaths.size,
  }
}
