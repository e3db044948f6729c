// Compares two states path by path, without holding either in memory.

import { isIdenticalAcl } from './acl.ts'
import type { DataTree } from './data-tree.ts'
import { findZnodesWithDifferentHashes } from './possible-differences.ts'
import { iterateZnodesByPath, type ZnodeWithPath } from './print-large.ts'
import type { ReplayRulesVersion } from './replay.ts'
import { getClientVisibleOwner, type Znode } from './tree.ts'

const smallDiffBytes = 16 * 1024 * 1024
const rangeBytes = 24 * 1024 * 1024

export interface ZnodeDifference {
  readonly path: string
  /** The kind of change. `stat` means the same data and ACL, but the znode was rewritten or its children changed. */
  readonly change: 'created' | 'deleted' | 'data' | 'acl' | 'data and acl' | 'stat'
  /** True if the znode is ephemeral on either side. */
  readonly ephemeral: boolean
  readonly before: ZnodeSummaryFields | undefined
  readonly after: ZnodeSummaryFields | undefined
}

interface ZnodeSummaryFields {
  readonly isEphemeral: boolean
  readonly bytes: number | null
  readonly version: number
  readonly mzxid: bigint
  readonly mtime: number
}

/** Yields the znodes that differ between two trees. `wanted` filters them by tree key. */
export async function* diffDataTrees(
  before: DataTree,
  after: DataTree,
  wanted: (key: string) => boolean = () => true,
): AsyncGenerator<ZnodeDifference> {
  const { has, bytes } = await findZnodesWithDifferentHashes(before, after, wanted)
  // A small set of differences is loaded at once, and a large one in ranges.
  const held = bytes < smallDiffBytes ? Number.POSITIVE_INFINITY : rangeBytes
  const olds = iterateZnodesByPath(before, has, held)
  const news = iterateZnodesByPath(after, has, held)
  const difference = (
    path: string,
    old: Znode | undefined,
    current: Znode | undefined,
    change: ZnodeDifference['change'],
  ): ZnodeDifference => {
    const [was, is] = [short(old, before.rules), short(current, after.rules)]
    return { path, change, ephemeral: (was?.isEphemeral || is?.isEphemeral) ?? false, before: was, after: is }
  }
  let old = await next(olds)
  let live = await next(news)
  while (old ?? live) {
    if (old && (!live || old.path < live.path)) {
      yield difference(old.path, old.znode, undefined, 'deleted')
      old = await next(olds)
    } else if (live && (!old || live.path < old.path)) {
      yield difference(live.path, undefined, live.znode, 'created')
      live = await next(news)
    } else if (old && live) {
      const change = changeOf(old.znode, live.znode)
      if (change) yield difference(old.path, old.znode, live.znode, change)
      old = await next(olds)
      live = await next(news)
    }
  }
}

async function next(znodes: AsyncGenerator<ZnodeWithPath>): Promise<ZnodeWithPath | undefined> {
  const { value, done } = await znodes.next()
  return done ? undefined : value
}

/** True if two znodes have the same data. Null and empty data count as different. */
export const isSameZnodeData = (one: Buffer | null, other: Buffer | null): boolean =>
  one === null || other === null ? one === other : one.equals(other)

function changeOf(before: Znode, after: Znode): ZnodeDifference['change'] | undefined {
  const data = !isSameZnodeData(before.data, after.data)
  const acl = !isIdenticalAcl(before.acl ?? [], after.acl ?? [])
  if (data) return acl ? 'data and acl' : 'data'
  if (acl) return 'acl'
  return sameStat(before, after) ? undefined : 'stat'
}

export const znodeStatFields = [
  'czxid',
  'mzxid',
  'pzxid',
  'ctime',
  'mtime',
  'version',
  'cversion',
  'aversion',
  'ephemeralOwner',
  'children',
] as const

const sameStat = (before: Znode, after: Znode): boolean =>
  znodeStatFields.every(field => before[field] === after[field])

const short = (znode: Znode | undefined, rules: ReplayRulesVersion): ZnodeSummaryFields | undefined =>
  znode && {
    isEphemeral: getClientVisibleOwner(znode.ephemeralOwner, rules) !== 0n,
    bytes: znode.data?.length ?? null,
    version: znode.version,
    mzxid: znode.mzxid,
    mtime: znode.mtime,
  }
