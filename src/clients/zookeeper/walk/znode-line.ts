// Prints a znode from the API like `inspect zookeeper --json`.

import { formatZnodeJsonLine, znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { readPersistedStat } from '../../../formats/zookeeper/snapshot-znode.ts'
import type { Znode } from '../../../formats/zookeeper/tree.ts'
import { readChildCount, readCreatedChildCount, readPzxid } from '../batch/stat.ts'
import type { WalkedZnode } from './walk.ts'

/**
 * Converts a znode from the API to its form in a server's files, except that the API hides the marks in the owner
 * field.
 */
export const apiResponseToZnode = ({ data, acl, stat }: Omit<WalkedZnode, 'path'>): Znode => ({
  data,
  acl,
  ...readPersistedStat(stat, 0), // The stat in the API and the stat in a snapshot begin alike. Only `pzxid` and `cversion` must be read differently.
  pzxid: readPzxid(stat),
  cversion: readCreatedChildCount(stat),
  children: readChildCount(stat),
})

/** Formats a znode as a JSON line. The 3.4 rules are used because they show the owner unchanged. */
export const formatApiZnodeLine = (znode: WalkedZnode): string =>
  formatZnodeJsonLine(znodeKeyToPath(znode.path === '/' ? '' : znode.path), apiResponseToZnode(znode), '3.4')
