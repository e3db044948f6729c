// Compares two states path by path, without holding either in memory.

import { sameAcl } from './acl.ts'
import type { DataTree } from './large-state.ts'
import { findPossibleDifferences } from './possible-differences.ts'
import { type Placed, sortedZnodes } from './print-large.ts'
import type { ReplayRules } from './replay.ts'
import { shownOwner, type Znode } from './tree.ts'

const littleBytes = 16 * 1024 * 1024
const rangeBytes = 24 * 1024 * 1024

export interface ZnodeDifference {
  readonly path: string
  /** The kind of change. `stat` means the same data and ACL, but the znode was rewritten or its children changed. */
  readonly change: 'created' | 'deleted' | 'data' | 'acl' | 'data and acl' | 'stat'
  /** True if the znode is ephemeral on either side. */
  readonly ephemeral: boolean
  readonly before: ZnodeInShort | undefined
  readonly after: ZnodeInShort | undefined
}

interface ZnodeInShort {
  readonly isEphemeral: boolean
  readonly bytes: number | null
  readonly version: number
  readonly mzxid: bigint
  readonly mtime: number
}

/** Yields the znodes that differ between two trees. `wanted` filters them by tree key. */
export async function* diffStates(
  before: DataTree,
  after: DataTree,
  wanted: (key: string) => boolean = () => true,
): AsyncGenerator<ZnodeDifference> {
  const { has, bytes } = await findPossibleDifferences(before, after, wanted)
  // A small set of differences is loaded at once, and a large one in ranges.
  const held = bytes < littleBytes ? Number.POSITIVE_INFINITY : rangeBytes
  const olds = sortedZnodes(before, has, held)
  const news = sortedZnodes(after, has, held)
  const difference = (
    path: string,
    old: Znode | undefined,
    now: Znode | undefined,
    change: ZnodeDifference['change'],
  ): ZnodeDifference => {
    const [was, is] = [short(old, before.rules), short(now, after.rules)]
    return { path, change, ephemeral: (was?.isEphemeral || is?.isEphemeral) ?? false, before: was, after: is }
  }
  let old = await next(olds)
  let now = await next(news)
  while (old ?? now) {
    if (old && (!now || old.path < now.path)) {
      yield difference(old.path, old.znode, undefined, 'deleted')
      old = await next(olds)
    } else if (now && (!old || now.path < old.path)) {
      yield difference(now.path, undefined, now.znode, 'created')
      now = await next(news)
    } else if (old && now) {
      const change = changeOf(old.znode, now.znode)
      if (change) yield difference(old.path, old.znode, now.znode, change)
      old = await next(olds)
      now = await next(news)
    }
  }
}

async function next(znodes: AsyncGenerator<Placed>): Promise<Placed | undefined> {
  const { value, done } = await znodes.next()
  return done ? undefined : value
}

/** Null and empty are different values. */
export const sameData = (one: Buffer | null, other: Buffer | null): boolean =>
  one === null || other === null ? one === other : one.equals(other)

function changeOf(before: Znode, after: Znode): ZnodeDifference['change'] | undefined {
  const data = !sameData(before.data, after.data)
  const acl = !sameAcl(before.acl ?? [], after.acl ?? [])
  if (data) return acl ? 'data and acl' : 'data'
  if (acl) return 'acl'
  return sameStat(before, after) ? undefined : 'stat'
}

export const statFields = [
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

const sameStat = (before: Znode, after: Znode): boolean => statFields.every(field => before[field] === after[field])

const short = (znode: Znode | undefined, rules: ReplayRules): ZnodeInShort | undefined =>
  znode && {
    isEphemeral: shownOwner(znode.ephemeralOwner, rules) !== 0n,
    bytes: znode.data?.length ?? null,
    version: znode.version,
    mzxid: znode.mzxid,
    mtime: znode.mtime,
  }
