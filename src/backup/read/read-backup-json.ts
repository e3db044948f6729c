// Reads a JSON object of a backup once for all steps of a run.

import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { PinnedBackupObject } from '../../plan/actions.ts'
import { parseJsonStream } from '../objects/parse-json.ts'
import { openBackupObjectPinnedByDigest } from './open-pinned-object.ts'

const cache = new WeakMap<ClusterContext, Map<string, Promise<unknown>>>()

/**
 * Reads and parses a JSON object of a backup, and caches the result.
 * @throws Error if it is not the backup that was planned
 */
export function readBackupJson(ctx: ClusterContext, source: PinnedBackupObject): Promise<unknown> {
  const known = cache.get(ctx) ?? new Map<string, Promise<unknown>>()
  cache.set(ctx, known)
  const before = known.get(source.sha256)
  if (before) return before
  const parsed = parse(ctx, source)
  known.set(source.sha256, parsed)
  parsed.catch(() => known.delete(source.sha256)) // Don't cache a failure, so that the next step tries again.
  return parsed
}

async function parse(ctx: ClusterContext, source: PinnedBackupObject): Promise<unknown> {
  const { plain } = await openBackupObjectPinnedByDigest(ctx, source)
  return parseJsonStream(plain())
}
