// Reads the znodes that a deletion has taken, from the members' files, or with a backup's older ones.

import { createHash } from 'node:crypto'
import { openBackupObjectPinnedByDigest } from '../../../backup/read/open-pinned-object.ts'
import { ignoreMissing } from '../../../base/errors.ts'
import { oncePerContext } from '../../../cluster/context/cache.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { listMastersWithShell } from '../../../cluster/context/kind.ts'
import type { ZookeeperDataFiles } from '../../../formats/zookeeper/data-files.ts'
import { type DeletionRange, type ReplayedDeletion, replayDeletion } from '../../../formats/zookeeper/deleted-znodes.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { openZookeeperArchive } from '../../../formats/zookeeper/open-archive.ts'
import type { PinnedBackupObject } from '../../../plan/actions/backup.ts'
import type { NodeName } from '../../../plan/types.ts'
import { sha256Hex } from '../../../store/bytes.ts'
import { getMemberFiles, isFailureOfMember } from './search-logs.ts'

export interface DeletedZnodes extends ReplayedDeletion {
  /** The member whose logs have the deletion. */
  readonly node: NodeName
  /** Of the deleted znodes. Plans have it. */
  readonly sha256: string
  /** Also made of them, but in no plan or journal. */
  readonly secretDigest: string
}

interface DeletionQuery {
  readonly path: ByteString
  readonly deletion: DeletionRange
  /** The backup whose snapshot and logs come before the members' logs. */
  readonly backup: PinnedBackupObject | null
  /** Set if only these znodes will do. */
  readonly sha256?: string
}

function withDigests(node: NodeName, replayed: ReplayedDeletion): DeletedZnodes {
  const hash = createHash('sha256')
  for (const path of [...replayed.deleted.paths()].sort()) {
    const { data, acl, cversion, ephemeralOwner } = replayed.deleted.get(path) ?? {}
    hash.update(JSON.stringify([path, data?.length, acl, cversion, String(ephemeralOwner)])).update(data ?? '')
  }
  const digest = hash.digest('hex')
  return { ...replayed, node, sha256: sha256Hex(`plan ${digest}`), secretDigest: sha256Hex(`secret ${digest}`) }
}

async function replayOnMember(
  ctx: ClusterContext,
  node: NodeName,
  { path, deletion }: DeletionQuery,
  backupFiles: ZookeeperDataFiles | undefined,
): Promise<DeletedZnodes | undefined> {
  const { files } = await getMemberFiles(ctx, node)
  const sources = backupFiles ? { base: backupFiles, laterFiles: files } : { base: files }
  const replayed = await replayDeletion(sources, deletion, path)
  return replayed && withDigests(node, replayed)
}

/** Every write raises one of these numbers, so the files with the greater sum have more of the writes. */
function countWrites({ deleted }: DeletedZnodes): number {
  let count = 0
  for (const path of deleted.paths()) {
    const { version = 0, aversion = 0, cversion = 0 } = deleted.get(path) ?? {}
    count += 1 + version + aversion + cversion
  }
  return count
}

async function readBestCopy(ctx: ClusterContext, query: DeletionQuery): Promise<DeletedZnodes | undefined> {
  const opened = query.backup && (await openBackupObjectPinnedByDigest(ctx, query.backup))
  const backupFiles = opened ? await openZookeeperArchive(opened.plain) : undefined

  let best: DeletedZnodes | undefined
  for (const node of listMastersWithShell(ctx)) {
    const copy = await ignoreMissing(replayOnMember(ctx, node, query, backupFiles), isFailureOfMember)
    if (!copy) continue

    const isWanted =
      query.sha256 === undefined ? !best || countWrites(copy) > countWrites(best) : copy.sha256 === query.sha256
    if (!isWanted) {
      copy.close()
      continue
    }
    best?.close()
    best = copy
    const isProven = !copy.gap && !copy.mayLackEndOfEpoch
    if (isProven || query.sha256 !== undefined) break
  }
  return best
}

const getLastRead = oncePerContext((): { last?: { readonly key: string; readonly znodes: DeletedZnodes } } => ({}))

/** Returns undefined if no member's files reach back to before the deletion. The result is valid until the next call. */
export async function readDeletedZnodes(ctx: ClusterContext, query: DeletionQuery): Promise<DeletedZnodes | undefined> {
  const { session, firstZxid, lastZxid } = query.deletion
  const key = [query.path, session, firstZxid, lastZxid, query.backup?.sha256].join(' ')
  const cache = getLastRead(ctx)
  if (cache.last?.key === key && (query.sha256 ?? cache.last.znodes.sha256) === cache.last.znodes.sha256)
    return cache.last.znodes

  cache.last?.znodes.close()
  delete cache.last
  const znodes = await readBestCopy(ctx, query)
  if (znodes) cache.last = { key, znodes }
  return znodes
}
