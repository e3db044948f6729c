// Picks sample znodes, used to verify that ZooKeeper serves the restored data.

import { formatHex } from '../../../formats/zookeeper/damage.ts'
import type { DataTree } from '../../../formats/zookeeper/data-tree.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { getClientVisibleOwner } from '../../../formats/zookeeper/tree.ts'
import { isAtOrBelowAny } from '../../../formats/zookeeper/znode-path.ts'

const maxSampleSize = 20

export async function pickZnodeSample(
  state: DataTree,
  leaveOut: ReadonlySet<string> = new Set(),
): Promise<readonly { readonly path: string; readonly czxid: string }[]> {
  const stride = Math.max(1, Math.floor(state.totals.znodes / maxSampleSize))
  const znodes: { readonly path: string; readonly czxid: string }[] = []
  let index = 0
  for await (const batch of state.parentsFirst()) {
    for (const [key, { ephemeralOwner, czxid }] of batch) {
      const counts =
        getClientVisibleOwner(ephemeralOwner, state.rules) === 0n && !/^(\/(zookeeper|dcosctl)(\/.*)?)?$/.test(key)
      // Skip paths that aren't printable ASCII: a client can't request them as they are written.
      if (!counts || isAtOrBelowAny(key, leaveOut) || !/^[\x20-\x7e]+$/.test(key)) continue
      if (index++ % stride === 0 && znodes.length < maxSampleSize)
        znodes.push({ path: znodeKeyToPath(key), czxid: formatHex(czxid) })
    }
  }
  return znodes
}
