// Compares the tree that a trial serves with the one that dcosctl reads from the same files.
import { differingFields, readEachServedZnode } from '../../../backup/verify/trial-restore/compare-server.ts'
import { OperationError } from '../../../base/errors.ts'
import { formatCount } from '../../../base/text/format.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { loadDataFilesInMemory } from '../../../cluster/discovery/zookeeper-copy.ts'
import type { DataTree } from '../../../formats/zookeeper/data-tree.ts'
import { loadTreeLikeServer } from '../../../formats/zookeeper/loaded-tree.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import type { Znode } from '../../../formats/zookeeper/tree.ts'

/** The start of an epoch that no ensemble reaches. */
const endOfAllLogs = 0x7fff_ffffn << 32n

/** @throws OperationError */
export async function readTreeOfCopy(tar: AsyncIterable<Uint8Array>, maxBytes: number): Promise<DataTree> {
  const loaded = await loadTreeLikeServer(await loadDataFilesInMemory(tar, maxBytes), endOfAllLogs)
  if ('why' in loaded) throw new OperationError(loaded.why)
  return loaded.state
}

/**
 * Returns how the served znode differs. The server may by now have removed ephemeral, container and TTL znodes, and
 * versions differ in how they count a parent's changes.
 */
export function describeZnodeDifference(znode: Znode, served: Znode | undefined): string | undefined {
  if (!served) return znode.ephemeralOwner === 0n ? 'is missing' : undefined
  if (served.children > znode.children) return 'has a child that was deleted'
  const field = [...differingFields(znode, served, '3.6')].find(
    ({ field }) => field === 'data' || field === 'ACL',
  )?.field
  return field && (field === 'data' ? 'has other data' : 'has another ACL')
}

/** Returns the number of znodes, and how they differ if they do. Each server keeps /zookeeper by itself. */
export async function compareServedTree(
  client: BatchClient,
  tree: DataTree,
): Promise<{ readonly znodes: number; readonly difference: string | undefined }> {
  let znodes = 0
  let differing = 0
  let first: string | undefined
  await readEachServedZnode(client, tree, (key, znode, served) => {
    znodes++
    const difference = /^\/zookeeper(\/|$)/.test(key) ? undefined : describeZnodeDifference(znode, served)
    if (difference === undefined) return
    differing++
    first ??= `${znodeKeyToPath(key)} ${difference}`
  })
  const more = differing > 1 ? `, with ${formatCount(differing - 1, 'more difference')}` : ''
  return { znodes, difference: first && `${first}${more}` }
}
