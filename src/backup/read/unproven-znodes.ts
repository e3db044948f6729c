// Says which znodes of a backup through ZooKeeper's API are not proven to be from its zxid.

import { formatCount } from '../../base/text/format.ts'
import type { ObjectContentOfKind } from '../../store/content.ts'

/** Returns nothing for an exact copy. */
export function describeUnprovenZnodes(content: ObjectContentOfKind<'zookeeper-znodes'>): readonly string[] {
  const { claim, changed, changedFirst, method } = content
  if (claim === 'exact') return []
  const count = Number(changed)
  const paths = Array.isArray(changedFirst) ? changedFirst.map(String) : []
  const moreText = count > paths.length ? ` and ${count - paths.length} more` : ''
  const pathsText = paths.length > 0 ? `: ${paths.join(', ')}${moreText}` : ''
  return [
    `Unproven: ${formatCount(count, 'znode')} of the backup may be older, newer or missing${pathsText}.`,
    ...(method === 'watch'
      ? [
          'They changed faster than they could be read. A backup at a quieter time, or from nearer the servers, can be exact.',
        ]
      : []),
    ...(method === 'reread'
      ? [
          'So may their new children. This server has no recursive watches (ZooKeeper 3.6), which an exact copy of a busy tree needs.',
        ]
      : []),
  ]
}
