// Backs up ZooKeeper through its API, if its files can't be read.

import type { Consistency } from '../../clients/zookeeper/walk/consistency.ts'
import { copyZnodes } from '../../clients/zookeeper/walk/copy-znodes.ts'
import { withPipe } from '../../cluster/discovery/zookeeper-pipe.ts'
import { serverState } from '../../cluster/discovery/zookeeper-server.ts'
import { hex } from '../../formats/zookeeper/damage.ts'
import { renderPath } from '../../formats/zookeeper/print-tree.ts'
import type { ContentFields } from '../../store/content.ts'
import { shownZnode } from './shown-znode.ts'
import type { OpenSource } from './source.ts'
import { chooseSource } from './zookeeper-source.ts'

export const zookeeperZnodes: OpenSource = async (world, object, signal) => {
  const { from, marks } = await chooseSource(world, object, signal)
  const { version } = await serverState(world, from)
  const copy = await withPipe(world, pipe => copyZnodes(pipe, signal), { masters: [from], signal })
  const { claim, znodes, dataBytes, ephemerals, largest } = copy
  return {
    from,
    plain: copy.bytes(),
    content: () => ({
      kind: 'zookeeper-znodes',
      from,
      serverVersion: version ?? 'unknown',
      znodes,
      dataBytes,
      ephemerals,
      largestZnode: shownZnode(largest),
      ...claimed(claim),
      ...marks,
    }),
  }
}

/** The manifest shows this many changed znodes; the object's first line has all. */
const named = 20

function claimed(claim: Consistency): { readonly claim: Consistency['claim'] } & ContentFields {
  switch (claim.claim) {
    case 'exact':
      return { claim: 'exact', zxid: hex(claim.zxid) }
    case 'except':
      return {
        claim: 'except',
        zxid: hex(claim.zxid),
        changed: claim.changed.length,
        changedFirst: claim.changed.slice(0, named).map(renderPath),
      }
    case 'fuzzy':
      return { claim: 'fuzzy', first: hex(claim.first), last: hex(claim.last), changed: claim.changed }
  }
}
