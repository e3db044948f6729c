// Subtrees as a backup has them. Benches use this too, so it needs no test runner.
import type { BatchClient } from '../../../../../src/clients/zookeeper/batch/client.ts'
import {
  readAclVersion,
  readCreatedChildCount,
  readCtime,
  readCzxid,
} from '../../../../../src/clients/zookeeper/batch/stat.ts'
import { type BackedUpZnode, toAclOrigin } from '../../../../../src/clients/zookeeper/walk/read-znodes.ts'
import { walkZnodes } from '../../../../../src/clients/zookeeper/walk/walk.ts'
import {
  type DesiredSubtree,
  DesiredSubtreeBuilder,
} from '../../../../../src/operations/restore/subtree/desired-subtree.ts'

export function wantedOf(znodes: readonly BackedUpZnode[], from: string, to = from): DesiredSubtree {
  const wanted = new DesiredSubtreeBuilder(from, to)
  for (const each of znodes) wanted.add(each)
  return wanted.result()
}

/** The znodes at and below a path, as a backup has them. */
export async function backUp(pipe: BatchClient, from: string): Promise<readonly BackedUpZnode[]> {
  const all: BackedUpZnode[] = []
  await walkZnodes(pipe, from, {
    hasMultiRead: true,
    onZnode({ path, data, acl, stat }) {
      const aclOrigin = toAclOrigin(readCzxid(stat), readCtime(stat), readAclVersion(stat))
      const createdCount = readCreatedChildCount(stat)
      all.push({ path, data: data && Buffer.from(data), acl, lifetime: 'persistent', createdCount, aclOrigin })
    },
  })
  return all
}
