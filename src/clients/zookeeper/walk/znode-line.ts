// Prints a znode from the API like `inspect zookeeper --json`.

import { renderPath, znodeLine } from '../../../formats/zookeeper/print-tree.ts'
import { statAt } from '../../../formats/zookeeper/snapshot-znode.ts'
import type { Znode } from '../../../formats/zookeeper/tree.ts'
import { childrenOf, createdOf, pzxidOf } from '../batch/stat.ts'
import type { SeenZnode } from './walk.ts'

/** As in a server's files, except that the server hides marks in the owner. */
export const servedZnode = ({ data, acl, stat }: Omit<SeenZnode, 'path'>): Znode => ({
  data,
  acl,
  ...statAt(stat, 0), // Both stats begin alike; these two fields differ:
  pzxid: pzxidOf(stat),
  cversion: createdOf(stat),
  children: childrenOf(stat),
})

/** The rules of 3.4 show the owner as it is. */
export const apiZnodeLine = (znode: SeenZnode): string =>
  znodeLine(renderPath(znode.path === '/' ? '' : znode.path), servedZnode(znode), '3.4')
