// Prints a znode from the API like `inspect zookeeper --json`.

import { renderPath, znodeLine } from '../../../formats/zookeeper/print-tree.ts'
import { statAt } from '../../../formats/zookeeper/snapshot-znode.ts'
import type { Znode } from '../../../formats/zookeeper/tree.ts'
import { childrenOf, createdOf, pzxidOf } from '../batch/stat.ts'
import type { SeenZnode } from './walk.ts'

/**
 * Converts a znode from the API to its form in a server's files, except that the API hides the marks in the owner
 * field.
 */
export const servedZnode = ({ data, acl, stat }: Omit<SeenZnode, 'path'>): Znode => ({
  data,
  acl,
  ...statAt(stat, 0), // Both stat layouts begin alike. Only the next two fields differ.
  pzxid: pzxidOf(stat),
  cversion: createdOf(stat),
  children: childrenOf(stat),
})

/** Formats a znode as a JSON line. The 3.4 rules are used because they show the owner unchanged. */
export const apiZnodeLine = (znode: SeenZnode): string =>
  znodeLine(renderPath(znode.path === '/' ? '' : znode.path), servedZnode(znode), '3.4')
