// Describes a znode for the manifest. Any client may have chosen its path, so the path is truncated and escaped.
import { truncateMessage } from '../../base/errors.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'
import type { LargestZnode } from '../../formats/zookeeper/znode-sizes.ts'
import type { ObjectContentOfKind } from '../../store/content.ts'

export const largestZnodeToManifestField = ({
  key,
  bytes,
}: LargestZnode): NonNullable<ObjectContentOfKind<'zookeeper-files'>['largestZnode']> => ({
  path: truncateMessage(znodeKeyToPath(key)),
  bytes,
})
