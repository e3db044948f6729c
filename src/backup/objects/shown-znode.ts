// Shows a znode in the manifest. Any client may have chosen its path, so it is cut and made readable.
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
