// Reads a JSON object of a backup once for all steps of a run.

import { getOrFetch, oncePerContext } from '../../cluster/context/cache.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { PinnedBackupObject } from '../../plan/actions/backup.ts'
import { parseJsonStream } from '../objects/parse-json.ts'
import { openBackupObjectPinnedByDigest } from './open-pinned-object.ts'

const getParsedByStore = oncePerContext(() => new Map<ClusterContext['store'], Map<string, Promise<unknown>>>())

/**
 * Reads and parses a JSON object of a backup, and caches the result.
 * @throws Error if it is not the backup that was planned
 */
export function readBackupJson(ctx: ClusterContext, pinnedObject: PinnedBackupObject): Promise<unknown> {
  const jsonByDigest = getParsedByStore(ctx).getOrInsertComputed(ctx.store, () => new Map())
  return getOrFetch(jsonByDigest, pinnedObject.sha256, async () => {
    const { plain: openPlainStream } = await openBackupObjectPinnedByDigest(ctx, pinnedObject)
    return parseJsonStream(openPlainStream())
  })
}
