// Backs up ZooKeeper through its API, if its files can't be read.

import { truncateMessage } from '../../base/errors.ts'
import type { CopyConsistency } from '../../clients/zookeeper/walk/consistency.ts'
import { dumpAllZnodesThroughApi } from '../../clients/zookeeper/walk/copy-znodes.ts'
import { withBatchClient } from '../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import type { LongestChildList } from '../../formats/zookeeper/child-lists.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'
import type { LargestZnode } from '../../formats/zookeeper/znode-sizes.ts'
import type { ObjectContentFields, ObjectContentOfKind } from '../../store/content.ts'
import { chooseZookeeperMemberToCopyFrom } from './choose-zookeeper-member.ts'
import type { ObjectSourceOpener } from './object-source.ts'

export const openZookeeperApiSource: ObjectSourceOpener = async (ctx, plannedObject, signal) => {
  const { from, marks: disagreementFields } = await chooseZookeeperMemberToCopyFrom(ctx, plannedObject, signal)
  const { version } = await fetchZookeeperState(ctx, from)
  const dump = await dumpAllZnodesThroughApi(work => withBatchClient(ctx, work, { masters: [from], signal }), signal, {
    mayWatch: !/^3\.[0-5]\./.test(version ?? ''),
  })
  const { claim: consistency, method, znodes: znodeCount, dataBytes, ephemerals, largest } = dump
  return {
    sourceNode: from,
    plain: dump.bytes(),
    lastingZnodes: () => dump.lastingZnodes,
    content: () => ({
      kind: 'zookeeper-znodes',
      from,
      serverVersion: version ?? 'unknown',
      znodes: znodeCount,
      dataBytes,
      ephemerals,
      largestZnode: largestZnodeToManifestField(largest),
      longestChildList: childListToManifestField(dump.longestChildList),
      ...dump.lastingZnodes.counts,
      method,
      ...consistencyFields(consistency),
      ...disagreementFields,
    }),
  }
}

/**
 * The most paths that the manifest lists of znodes that changed during the copy. The first line of the backup object
 * lists all of them.
 */
const maxListedChanges = 20

function consistencyFields(claim: CopyConsistency): { readonly claim: CopyConsistency['claim'] } & ObjectContentFields {
  switch (claim.claim) {
    case 'exact':
      return { claim: 'exact', zxid: formatHex(claim.zxid) }
    case 'except':
      return {
        claim: 'except',
        zxid: formatHex(claim.zxid),
        changed: claim.changedPaths.length,
        changedFirst: claim.changedPaths.slice(0, maxListedChanges).map(znodeKeyToPath),
      }
    case 'fuzzy':
      return { claim: 'fuzzy', first: formatHex(claim.first), last: formatHex(claim.last), changed: claim.changedPaths }
  }
}

/** Any client may have chosen the path, so it is truncated and escaped. */
export const largestZnodeToManifestField = ({
  key,
  dataBytes,
}: LargestZnode): NonNullable<ObjectContentOfKind<'zookeeper-files'>['largestZnode']> => ({
  path: truncateMessage(znodeKeyToPath(key)),
  bytes: dataBytes,
})

export const childListToManifestField = ({
  key,
  answerBytes,
}: LongestChildList): NonNullable<ObjectContentOfKind<'zookeeper-files'>['longestChildList']> => ({
  path: truncateMessage(znodeKeyToPath(key)),
  bytes: answerBytes,
})
