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
  readonly unreadable: readonly string[]
}

/** Compares the wanted znodes with ZooKeeper, without changing anything. */
export async function compareSubtree(
  pipe: BatchClient,
  wanted: DesiredSubtree,
  rule: SubtreeRestoreModeAndCutoff,
  onZnode?: (znode: WalkedZnode) => void,
): Promise<SubtreeComparison> {
  await pipe.sync()
  const above = await Promise.all(wanted.above.map(async znode => inspectAncestor(pipe, znode)))
  const comparison = new SubtreeComparer(wanted, rule)
  const { bounds, unreadable } = await walkZnodes(pipe, wanted.top, {
    wanted: path => comparison.wants(path) || isAboveQuotas(path, wanted.chroot),
    onZnode: znode => {
      comparison.see(znode)
      onZnode?.(znode)
    },
  })
  return { difference: comparison.result(unreadable, above), upTo: bounds.last, unreadable }
}

/**
 * Checks whether an ancestor of the subtree exists, which is all that is required. If an interrupted restore created
 * it, it may still need its real ACL.
 */
async function inspectAncestor(pipe: BatchClient, znode: DesiredZnode): Promise<AncestorZnodeState> {
  const { path } = znode
  try {
    const body = await pipe.call(opCodes.getAcl, 'getAcl', to => to.string(path))
    const acl = readAcl(body)
    return {
      znode,
      is: isAclOfUnfinishedRestore(acl) ? { waiting: readAclVersion(body.bytes.subarray(body.at, body.end)) } : 'there',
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
  pipe: BatchClient,
  wanted: DesiredSubtree,
  rule: SubtreeRestoreModeAndCutoff,
  options: ApplySubtreeOptions & { readonly log: (text: string) => void },
): Promise<SubtreeRestoreCounts> {
  const applied = { create: 0, set: 0, acl: 0, remove: 0, check: 0 }
  const counters = new Set<string>()
  const onApplied: ApplySubtreeOptions['onApplied'] = change => {
    if (change.kind === 'count') counters.add(change.parent)
    else applied[change.kind] += 1
  }
  for (let tries = 1; ; tries++) {
    const { difference } = await compareSubtree(pipe, wanted, rule)
    if (isSubtreeDiffEmpty(difference)) break
    try {
      await applySubtreeDiff(pipe, difference, { ...options, onApplied })
      break
    } catch (error) {
      if (!(error instanceof ConcurrentZnodeChangeError)) throw error
      if (tries === maxAttempts)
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
    created: applied.create,
    set: applied.set,
    acls: applied.acl,
    removed: applied.remove,
    counted: counters.size,
  }
}
