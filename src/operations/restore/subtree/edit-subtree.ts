// Applies the edits of applications to the znodes that a restore by path wants.

import { OPEN_ACL } from '../../../formats/zookeeper/acl.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { getParentKey } from '../../../formats/zookeeper/tree.ts'
import { isAtOrBelow, isAtOrBelowAny, pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import type { ZnodeEdits } from '../../../plan/actions.ts'
import { toEditedZnodeData } from '../applications/edits.ts'
import type { DesiredSubtree, DesiredZnode } from './desired-subtree.ts'

export function editDesiredSubtree(wanted: DesiredSubtree, edits: ZnodeEdits | undefined): DesiredSubtree {
  if (!edits) return wanted
  const kept = new Set(edits.keep.map(pathToByteString))
  const dropped = new Set([...kept, ...edits.leaveOut.map(pathToByteString)])
  const znodes = new Map([...wanted.znodes].filter(([path]) => !isAtOrBelowAny(path, dropped)))
  /** A znode that the backup lacks gets the ACL of its parent. */
  function getOrAdd(path: ByteString): DesiredZnode {
    const znode = znodes.get(path)
    if (znode) return znode
    const acl = path === wanted.top ? OPEN_ACL : getOrAdd(getParentKey(path) || '/').acl
    const added = { path, data: null, acl, kind: 'persistent', created: 0 } as const
    znodes.set(path, added)
    return added
  }
  for (const [path, data] of toEditedZnodeData(edits))
    if (isAtOrBelow(path, wanted.top)) znodes.set(path, { ...getOrAdd(path), data, isEdited: true })
  return { ...wanted, znodes, kept }
}
