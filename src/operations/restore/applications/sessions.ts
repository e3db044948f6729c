// Names the sessions that have ephemeral znodes where a restore writes.

import { formatShortList } from '../../../base/text/format-list.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'

/** Lists each session with one of its znodes: `0x1000a (/shop/lock)`. */
export const formatSessions = (ephemerals: ReadonlyMap<ByteString, bigint>): string =>
  formatShortList(
    [...Map.groupBy([...ephemerals.keys()].sort(), path => ephemerals.get(path) ?? 0n)].map(
      ([session, [first = '', ...more]]) =>
        `${formatHex(BigInt.asUintN(64, session))} (${znodeKeyToPath(first)}${more.length > 0 ? ` and ${more.length} more` : ''})`,
    ),
  )
