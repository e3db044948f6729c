// Combines the edits that applications make to the backup's znodes, and prepares them for writing. Pure.

import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { isAtOrBelowAny, pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import type { ZnodeEdits } from '../../../plan/actions.ts'
import type { RestoredInstallation } from './application.ts'
import { joinZnodePath } from './znodes.ts'

/**
 * Returns all edits in one, or undefined if there are none.
 * @param installations given for a whole restore, which can keep a live znode only by writing its data again
 */
export function mergeZnodeEdits(
  editSets: readonly Partial<ZnodeEdits>[],
  installations: readonly RestoredInstallation[] | undefined,
): ZnodeEdits | undefined {
  const set = editSets.flatMap(edits => edits.set ?? [])
  const leaveOut = editSets.flatMap(edits => edits.leaveOut ?? [])
  const keptPaths = new Set(editSets.flatMap(edits => edits.keep ?? []))
  for (const { root, backup, live } of installations ?? []) {
    const isKept = (path: string) => isAtOrBelowAny(joinZnodePath(root, path), keptPaths)
    for (const [path, { text }] of live)
      if (text !== undefined && text !== backup.get(path)?.text && isKept(path))
        set.push({ path: joinZnodePath(root, path), data: text })
    for (const path of backup.keys()) if (!live.has(path) && isKept(path)) leaveOut.push(joinZnodePath(root, path))
  }
  const edits = {
    set: set.toSorted((a, b) => (a.path < b.path ? -1 : 1)),
    leaveOut: leaveOut.toSorted(),
    keep: installations ? [] : [...keptPaths].sort(),
  }
  return Object.values(edits).some(list => list.length > 0) ? edits : undefined
}

/** Returns the data to write by path, parents first. Kafka's parent znodes have null, not empty data. */
export const toEditedZnodeData = (edits: ZnodeEdits | undefined): ReadonlyMap<ByteString, Buffer | null> =>
  new Map(edits?.set.map(({ path, data }) => [pathToByteString(path), data === '' ? null : Buffer.from(data)]))
