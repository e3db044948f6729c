// Finds the hard quotas that the restore of a subtree would exceed.
// A server checks each change against the usage before its request, so a multi can pass the limit
// (ZooKeeperServer.checkQuota). Clients are then refused.

import { shellQuoteIfNeeded } from '../../../base/text/shell-quote.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { walkZnodes } from '../../../clients/zookeeper/walk/walk.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { parseQuotas, type Quota, quotasPath } from '../../../formats/zookeeper/quota.ts'
import { isAtOrBelow, pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import type { SubtreeDiff } from './compare.ts'

/** Returns the quotas that this client may read. It must have no chroot. */
export async function readQuotas(pipe: BatchClient): Promise<readonly Quota[]> {
  const texts = new Map<ByteString, string>()
  await walkZnodes(pipe, quotasPath, { onZnode: ({ path, data }) => void texts.set(path, String(data ?? '')) })
  return parseQuotas(texts)
}

export function describeExceededQuotas(quotas: readonly Quota[], difference: SubtreeDiff, chroot: string): string[] {
  const prefix = pathToByteString(chroot)
  return quotas.flatMap(({ path, hardLimit, usage }) => {
    const growth = measureGrowth(difference, changed => isAtOrBelow(prefix + changed, path))
    const shown = znodeKeyToPath(path)
    return units.flatMap(([unit, flag]) => {
      const limit = hardLimit[unit]
      const after = usage[unit] + growth[unit]
      if (limit === undefined || growth[unit] <= 0 || after <= limit) return []
      return `${shown} will have ${after} ${unit}, and its hard quota allows ${limit}. Servers with enforceQuota then refuse writes there, maybe those of this restore too. Raise it first, in zkCli.sh:  setquota ${flag} LIMIT ${shellQuoteIfNeeded(shown)}`
    })
  })
}

const units = [
  ['znodes', '-N'],
  ['bytes', '-B'],
] as const

function measureGrowth({ creates, sets, removes }: SubtreeDiff, counts: (path: ByteString) => boolean): Quota['usage'] {
  const growth = { znodes: 0, bytes: 0 }
  const add = (path: ByteString, znodes: number, bytes: number) => {
    if (!counts(path)) return
    growth.znodes += znodes
    growth.bytes += bytes
  }
  for (const { znode } of creates) add(znode.path, 1, znode.data?.length ?? 0)
  for (const { znode, bytesBefore } of sets) add(znode.path, 0, (znode.data?.length ?? 0) - bytesBefore)
  for (const { path, bytesBefore } of removes) add(path, -1, -bytesBefore)
  return growth
}
