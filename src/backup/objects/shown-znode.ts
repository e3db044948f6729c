// Describes a znode for the manifest. Any client may have chosen its path, so the path is truncated and escaped.
import { inShort } from '../../base/errors.ts'
import { renderPath } from '../../formats/zookeeper/print-tree.ts'
import type { LargestZnode } from '../../formats/zookeeper/znode-sizes.ts'
import type { ContentOf } from '../../store/content.ts'

export const shownZnode = ({
  key,
  bytes,
}: LargestZnode): NonNullable<ContentOf<'zookeeper-files'>['largestZnode']> => ({
  path: inShort(renderPath(key)),
  bytes,
})
