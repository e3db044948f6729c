// Tells the containers and TTL znodes that a server deletes by itself from znodes that a restore has failed to bring back.

import { listAncestors } from '../../../formats/zookeeper/znode-path.ts'
import type { SubtreeDiff } from './compare.ts'

/**
 * Leaves out the missing containers and TTL znodes that have no persistent znode below them. A server deletes an empty
 * container within a minute if it has had a child, and from 3.10 on after five minutes if it has not
 * (ContainerManager.java). A TTL may be shorter than the restore.
 */
export function withoutEmptyContainers(difference: SubtreeDiff): SubtreeDiff {
  const missingZnodes = difference.creates.map(({ znode }) => znode)
  const emptyPaths = new Set(missingZnodes.filter(({ kind }) => kind !== 'persistent').map(({ path }) => path))
  if (emptyPaths.size === 0) return difference

  for (const { kind, path } of missingZnodes) {
    if (kind !== 'persistent') continue
    for (const ancestor of listAncestors(path)) emptyPaths.delete(ancestor)
  }

  return {
    ...difference,
    creates: difference.creates.filter(({ znode }) => !emptyPaths.has(znode.path)),
    acls: difference.acls.filter(({ path }) => !emptyPaths.has(path)),
    counters: difference.counters.filter(({ path }) => !emptyPaths.has(path)),
  }
}
