// Copies all of ZooKeeper through its API, as lines like those of `inspect zookeeper --json`. The first line names the
// zxid, which is known only at the end, so the lines are buffered.

import { OperationError } from '../../../base/errors.ts'
import type { LongestChildList } from '../../../formats/zookeeper/child-lists.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import type { LastingZnodeTracker } from '../../../formats/zookeeper/lasting-znodes.ts'
import { type ZnodeTotals, znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { dcosctlZnodePath } from '../../../formats/zookeeper/znode-path.ts'
import type { LargestZnode } from '../../../formats/zookeeper/znode-sizes.ts'
import type { BatchClient } from '../batch/client.ts'
import { zookeeperSystemPath } from '../protected-paths.ts'
import { type CopyConsistency, toCopyConsistency } from './consistency.ts'
import { copyByRereading } from './copy-by-rereading.ts'
import { addRecursiveWatch, type CutLimits, defaultCutLimits, WatchedCopier } from './copy-with-watch.ts'
import { ZnodeCopy } from './znode-copy.ts'

export interface ZnodeApiDump extends ZnodeTotals {
  readonly claim: CopyConsistency
  readonly method: 'watch' | 'reread'
  /** The number of znodes that were deleted so soon after the zxid that their ACL could not be checked again. */
  readonly uncheckedCount: number
  readonly largest: LargestZnode
  readonly longestChildList: LongestChildList
  readonly lastingZnodes: LastingZnodeTracker
  /** Streams the copy. It can be called only once. */
  bytes(): AsyncGenerator<Uint8Array>
}

/** Runs `useClient` with a new session, and closes it afterwards. */
export type WithBatchClient = <T>(useClient: (batchClient: BatchClient) => Promise<T>) => Promise<T>

export interface ZnodeDumpOptions {
  /** False if the server is known to have no recursive watches. By default it is asked. */
  readonly mayWatch?: boolean
  readonly limits?: CutLimits
}

/**
 * Reads all znodes through ZooKeeper's API, and finds out which zxid they show. Events are lost with a connection, so
 * then the caller must start again.
 * @throws UnreadableZnodesError, ZookeeperConnectionLostError, ZooKeeperError
 */
export async function dumpAllZnodesThroughApi(
  withClient: WithBatchClient,
  signal: AbortSignal,
  { mayWatch = true, limits = defaultCutLimits }: ZnodeDumpOptions = {},
): Promise<ZnodeApiDump> {
  const dump = await withClient(async client => {
    const watchStartZxid = mayWatch ? await addRecursiveWatch(client) : undefined
    // An old server hangs up on a request that it does not know.
    if (mayWatch && watchStartZxid === undefined) return undefined
    const znodeCopy = new ZnodeCopy()
    try {
      const result = await (watchStartZxid === undefined
        ? copyByRereading(client, znodeCopy, signal)
        : new WatchedCopier(client, znodeCopy, signal, limits).run(watchStartZxid))
      if (!znodeCopy.has('/'))
        throw new OperationError(
          `${znodeKeyToPath(client.chroot)} does not exist on ${client.to}: check the end of the connection string`,
        )
      const claim = toCopyConsistency(result, znodeCopy.removeOrphans(), client.zxid)
      const { totals, largest } = znodeCopy.summarize()
      const facts = { claim, method: mayWatch ? 'watch' : 'reread', uncheckedCount: result.unchecked, largest } as const
      return toDump(
        {
          ...facts,
          ...totals,
          longestChildList: znodeCopy.findLongestChildList(),
          lastingZnodes: znodeCopy.countLasting(client.chroot),
        },
        client.chroot,
        znodeCopy.takeLines(),
      )
    } catch (error) {
      znodeCopy.discard()
      throw error
    }
  })
  return dump ?? dumpAllZnodesThroughApi(withClient, signal, { mayWatch: false })
}

type DumpFacts = Omit<ZnodeApiDump, 'bytes'>

const toDump = (dumpSummary: DumpFacts, chroot: ByteString, lineChunks: AsyncIterable<Uint8Array>): ZnodeApiDump => ({
  ...dumpSummary,
  async *bytes() {
    yield Buffer.from(`${formatHeaderLine(dumpSummary, chroot)}\n`)
    yield* lineChunks
  },
})

/** Formats the first line of the copy, like that of `inspect`. */
const formatHeaderLine = (
  { claim, znodes, dataBytes, ephemerals, method, uncheckedCount }: DumpFacts,
  chroot: ByteString,
): string =>
  JSON.stringify({
    zxid: claim.claim === 'fuzzy' ? null : formatHex(claim.zxid),
    znodes,
    dataBytes,
    ephemerals,
    claim: claim.claim,
    ...(claim.claim === 'except' ? { changed: claim.changedPaths.map(znodeKeyToPath) } : {}),
    ...(claim.claim === 'fuzzy'
      ? { first: formatHex(claim.first), last: formatHex(claim.last), changed: claim.changedPaths }
      : {}),
    way: 'api',
    method,
    unchecked: uncheckedCount,
    leftOut: [dcosctlZnodePath],
    ofTheServer: chroot === '' ? [zookeeperSystemPath] : [],
    ...(chroot === '' ? {} : { chroot: znodeKeyToPath(chroot) }),
  })
