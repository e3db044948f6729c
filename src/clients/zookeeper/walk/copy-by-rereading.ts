// Copies a tree without a watch, for servers before 3.6. If a pass over all stats finds no change, the copy is the
// exact state at the last zxid before that pass, ACLs included.

import type { BatchClient } from '../batch/client.ts'
import type { CopyResult } from './consistency.ts'
import { findChangedZnodes } from './find-changed.ts'
import type { ZnodeCopy } from './znode-copy.ts'

const maxRecheckPasses = 4

/** @throws UnreadableZnodesError, ZookeeperConnectionLostError, ZooKeeperError */
export async function copyByRereading(client: BatchClient, copy: ZnodeCopy, signal: AbortSignal): Promise<CopyResult> {
  const { first, last } = await copy.read(client, ['/'])
  if (first === last) return { firstZxid: first, zxid: last, unproven: [], unchecked: 0 }
  let zxid = last
  for (let pass = 1; ; pass++) {
    signal.throwIfAborted()
    const recheck = await findChangedZnodes(client, copy)
    const unproven = [...recheck.changed, ...recheck.gone]
    if (unproven.length === 0 || pass === maxRecheckPasses) return { firstZxid: first, zxid, unproven, unchecked: 0 }
    for (const gonePath of recheck.gone) copy.remove(gonePath)
    await copy.read(client, recheck.changed)
    zxid = client.zxid
  }
}
