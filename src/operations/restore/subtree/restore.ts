// Compares a subtree and applies the diff, starting over if another client writes there.
import { because, Failed } from '../../../base/errors.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { op, readAcl } from '../../../clients/zookeeper/batch/protocol.ts'
import { aversionOf } from '../../../clients/zookeeper/batch/stat.ts'
import { NoAuth, NoNode } from '../../../clients/zookeeper/session/errors.ts'
import { isTemporary } from '../../../clients/zookeeper/temporary-acl.ts'
import { walkZnodes } from '../../../clients/zookeeper/walk/walk.ts'
import { type ApplyOptions, apply, ChangedMeanwhile } from './apply.ts'
import { Comparison, type Difference, isNothing, type MergeRule, type SeenAbove } from './compare.ts'
import type { Wanted, WantedZnode } from './wanted.ts'

export interface SubtreeComparison {
  readonly difference: Difference
  /** Znodes that were created after this zxid were not compared. */
  readonly upTo: bigint
}

/** Compares the wanted znodes with ZooKeeper, without changing anything. */
export async function compare(pipe: BatchClient, wanted: Wanted, rule: MergeRule): Promise<SubtreeComparison> {
  await pipe.sync()
  const above = await Promise.all(wanted.above.map(async znode => lookAbove(pipe, znode)))
  const comparison = new Comparison(wanted, rule)
  const { bounds, unreadable } = await walkZnodes(pipe, wanted.top, {
    wanted: Comparison.wants,
    onZnode: znode => comparison.see(znode),
  })
  return { difference: comparison.result(unreadable, above), upTo: bounds.last }
}

/** An ancestor only has to exist. If an interrupted restore created it, it may still need its real ACL. */
async function lookAbove(pipe: BatchClient, znode: WantedZnode): Promise<SeenAbove> {
  const { path } = znode
  try {
    const body = await pipe.call(op.getAcl, 'getAcl', to => to.string(path))
    const acl = readAcl(body)
    return { znode, is: isTemporary(acl) ? { waiting: aversionOf(body.bytes.subarray(body.at, body.end)) } : 'there' }
  } catch (error) {
    if (error instanceof NoNode) return { znode, is: 'missing' }
    if (error instanceof NoAuth) return { znode, is: 'there' }
    throw error
  }
}

/** Another client changes the same znodes faster than we can compare them. */
export class TooManyConflicts extends Failed {
  override readonly name = 'TooManyConflicts'
}

const triesAtMost = 5

/** The number of changes of each kind that a restore made. */
export type Restored = Readonly<Record<'created' | 'set' | 'acls' | 'removed' | 'counted', number>>

/**
 * Makes ZooKeeper match the wanted subtree, retrying after conflicts.
 * @throws TooManyConflictsError after several attempts; FencedOffError; ConnectionLost; ZooKeeperError
 */
export async function restore(
  pipe: BatchClient,
  wanted: Wanted,
  rule: MergeRule,
  options: ApplyOptions & { readonly say: (text: string) => void },
): Promise<Restored> {
  const sum = { created: 0, set: 0, acls: 0, removed: 0, counted: 0 }
  for (let tries = 1; ; tries++) {
    const { difference } = await compare(pipe, wanted, rule)
    if (isNothing(difference)) return sum
    try {
      await apply(pipe, difference, options)
    } catch (error) {
      if (!(error instanceof ChangedMeanwhile)) throw error
      if (tries === triesAtMost)
        throw new TooManyConflicts(
          `${because(error)}, in each of ${triesAtMost} tries. Stop the client that writes there`,
          {
            cause: error,
          },
        )
      options.say(`compared again: ${because(error)}`)
      continue
    }
    sum.created += difference.creates.length
    sum.set += difference.sets.length
    sum.acls += difference.acls.length
    sum.removed += difference.removes.length
    sum.counted += difference.counters.length
    return sum
  }
}
