// Compares the tree that a trial serves with the one that dcosctl reads from the same files.

import { differingFields, readEachServedZnode } from '../../../backup/verify/trial-restore/compare-server.ts'
import { errorMessage, OperationError } from '../../../base/errors.ts'
import { formatCount } from '../../../base/text/format.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import type { ZookeeperDataFiles } from '../../../formats/zookeeper/data-files.ts'
import type { DataTree } from '../../../formats/zookeeper/data-tree.ts'
import { loadTreeLikeServer } from '../../../formats/zookeeper/loaded-tree.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import type { Znode } from '../../../formats/zookeeper/tree.ts'

/** The start of an epoch that no ensemble reaches. */
const endOfAllLogs = 0x7fff_ffffn << 32n

/** Trials run side by side, but a tree with more znodes is the only one in memory. */
const maxZnodesBesideOthers = 50_000
let roomForTree: Promise<void> = Promise.resolve()

/**
 * Returns what is wrong with the served tree, if anything.
 * @throws OperationError
 */
export async function compareServedTreeWithFiles(
  client: BatchClient,
  files: ZookeeperDataFiles,
): Promise<string | undefined> {
  const [ownTurn, { promise: nextTurn, resolve: makeRoom }] = [roomForTree, Promise.withResolvers<void>()]
  roomForTree = nextTurn
  await ownTurn
  try {
    const loaded = await loadTreeLikeServer(files, endOfAllLogs).catch(error => ({ why: errorMessage(error) }))
    if ('why' in loaded) throw new OperationError(loaded.why)
    using tree = loaded.state
    if (tree.totals.znodes <= maxZnodesBesideOthers) makeRoom()
    const difference = await compareServedTree(client, tree)
    return difference && `serves another tree than its files hold: ${difference}`
  } finally {
    files.close?.()
    makeRoom()
  }
}

/**
 * Returns how the served znode differs. The server may by now have removed ephemeral, container and TTL znodes, and
 * versions differ in how they count a parent's changes.
 */
export function describeZnodeDifference(expectedZnode: Znode, servedZnode: Znode | undefined): string | undefined {
  if (!servedZnode) return expectedZnode.ephemeralOwner === 0n ? 'is missing' : undefined
  if (servedZnode.children > expectedZnode.children) return 'has a child that was deleted'
  const differingField = [...differingFields(expectedZnode, servedZnode, '3.6')].find(
    ({ fieldName }) => fieldName === 'data' || fieldName === 'ACL',
  )?.fieldName
  return differingField && (differingField === 'data' ? 'has other data' : 'has another ACL')
}

/** Each server keeps /zookeeper by itself. */
async function compareServedTree(client: BatchClient, expectedTree: DataTree): Promise<string | undefined> {
  let diffCount = 0
  let firstDifferenceText: string | undefined
  await readEachServedZnode(client, expectedTree, (znodeKey, fileZnode, servedZnode) => {
    const difference = /^\/zookeeper(\/|$)/.test(znodeKey) ? undefined : describeZnodeDifference(fileZnode, servedZnode)
    if (difference === undefined) return
    diffCount++
    firstDifferenceText ??= `${znodeKeyToPath(znodeKey)} ${difference}`
  })
  const moreDifferencesText = diffCount > 1 ? `, with ${formatCount(diffCount - 1, 'more difference')}` : ''
  return firstDifferenceText && `${firstDifferenceText}${moreDifferencesText}`
}
