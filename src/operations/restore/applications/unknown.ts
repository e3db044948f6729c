// Warns of an application that dcosctl does not know, and that may delete what a restore no longer lists. Pure.

import { formatShortList } from '../../../base/text/format.ts'
import { findZnodeInUseWarnings } from '../../../cluster/dcos/live-znodes.ts'
import { findDcosSchedulerRoot } from '../../../cluster/dcos/service-name.ts'
import { isAtOrBelow } from '../../../formats/zookeeper/znode-path.ts'
import { toLoss } from '../../../plan/losses.ts'
import { type KeyNote, lossNote } from '../../../plan/notes.ts'
import type { Application } from './application.ts'
import { listPossibleRoots } from './znodes.ts'

export interface DeletionsBesideSessions {
  /** At least one path for each subtree in which the restore deletes znodes. */
  readonly deletedPaths: readonly string[]
  readonly ephemeralPaths: readonly string[]
}

/** A restore of `/` has a subtree for each child of the root. Any other is one subtree. */
export const getSubtree = (path: string, restoreRoot = '/'): string =>
  restoreRoot === '/' ? `/${path.split('/', 2)[1]}` : restoreRoot

export function warnOfUnknownApplications(
  restoreRoot: string,
  { deletedPaths, ephemeralPaths }: DeletionsBesideSessions,
  known: readonly { readonly application: Application; readonly root: string }[],
): readonly KeyNote[] {
  const isKnown = (path: string) =>
    known.some(({ application, root }) =>
      root === '/' ? listPossibleRoots(application, [path]).has(root) : isAtOrBelow(path, root),
    )
  const withDeletions = new Set(deletedPaths.map(path => getSubtree(path, restoreRoot)))
  const inUse = ephemeralPaths.filter(path => withDeletions.has(getSubtree(path, restoreRoot)) && !isKnown(path))
  const subtrees = [...new Set(inUse.map(path => getSubtree(path, restoreRoot)))]
    .filter(subtree => findZnodeInUseWarnings(subtree).length === 0 && !findDcosSchedulerRoot(subtree))
    .sort()
  if (subtrees.length === 0) return []
  return [
    lossNote(
      `Znodes are deleted in ${formatShortList(subtrees)}, where an application runs that dcosctl does not know. Stop it first: it may delete what ZooKeeper no longer lists.`,
      [toLoss('the deletion of znodes beside an unknown application', subtrees)],
    ),
  ]
}
