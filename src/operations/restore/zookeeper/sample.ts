// Picks sample znodes, used to verify that ZooKeeper serves the restored data.

import { hex } from '../../../formats/zookeeper/damage.ts'
import type { DataTree } from '../../../formats/zookeeper/large-state.ts'
import { renderPath } from '../../../formats/zookeeper/print-tree.ts'
import { shownOwner } from '../../../formats/zookeeper/tree.ts'

const most = 20

export async function sampleOf(state: DataTree): Promise<readonly { readonly path: string; readonly czxid: string }[]> {
  const every = Math.max(1, Math.floor(state.totals.znodes / most))
  const found: { readonly path: string; readonly czxid: string }[] = []
  let at = 0
  for await (const batch of state.parentsFirst()) {
    for (const [key, { ephemeralOwner, czxid }] of batch) {
      const counts = shownOwner(ephemeralOwner, state.rules) === 0n && !/^(\/(zookeeper|dcosctl)(\/.*)?)?$/.test(key)
      // Skip paths that aren't printable ASCII: a client can't request them as they are written.
      if (!counts || !/^[\x20-\x7e]+$/.test(key)) continue
      if (at++ % every === 0 && found.length < most) found.push({ path: renderPath(key), czxid: hex(czxid) })
    }
  }
  return found
}
