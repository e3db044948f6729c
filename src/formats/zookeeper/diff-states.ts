// Compares two states path by path, without holding either in memory.

import { isIdenticalAcl } from './acl.ts'
import { forEachChangedZnode } from './changed-znodes.ts'
import type { DataTree } from './data-tree.ts'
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

/** Yields the znodes that differ between two trees. `isZnodeWanted` filters them by tree key. */
export async function* diffDataTrees(
  oldTree: DataTree,
  newTree: DataTree,
  isZnodeWanted: (znodeKey: string) => boolean = () => true,
): AsyncGenerator<ZnodeDifference> {
  const differingKeys = new Set<string>()
  let totalBytes = 0
  await forEachChangedZnode(
    oldTree,
    newTree,
    { isWanted: isZnodeWanted, statFields: znodeStatFields },
    (_, key, dataBytes) => {
      differingKeys.add(key)
      totalBytes += key.length + dataBytes
    },
  )
  if (differingKeys.size === 0) return
  const keyDiffers = (key: string) => differingKeys.has(key)
  // A small set of differences is loaded at once, and a large one in ranges.
  const maxHeldBytes = totalBytes < smallDiffBytes ? Number.POSITIVE_INFINITY : rangeBytes
  const oldZnodeIterator = iterateZnodesByPath(oldTree, keyDiffers, maxHeldBytes)
  const newZnodeIterator = iterateZnodesByPath(newTree, keyDiffers, maxHeldBytes)
  const buildDifference = (
    path: string,
    oldZnode: Znode | undefined,
    newZnode: Znode | undefined,
    changeKind: ZnodeDifference['change'],
  ): ZnodeDifference => {
    const [oldZnodeSummary, newZnodeSummary] = [short(oldZnode, oldTree.rules), short(newZnode, newTree.rules)]
    return {
      path,
      change: changeKind,
      ephemeral: (oldZnodeSummary?.isEphemeral || newZnodeSummary?.isEphemeral) ?? false,
      before: oldZnodeSummary,
      after: newZnodeSummary,
    }
  }
  let oldZnodeWithPath = await next(oldZnodeIterator)
  let newEntry = await next(newZnodeIterator)
  while (oldZnodeWithPath ?? newEntry) {
    if (oldZnodeWithPath && (!newEntry || oldZnodeWithPath.path < newEntry.path)) {
      yield buildDifference(oldZnodeWithPath.path, oldZnodeWithPath.znode, undefined, 'deleted')
      oldZnodeWithPath = await next(oldZnodeIterator)
    } else if (newEntry && (!oldZnodeWithPath || newEntry.path < oldZnodeWithPath.path)) {
      yield buildDifference(newEntry.path, undefined, newEntry.znode, 'created')
      newEntry = await next(newZnodeIterator)
    } else if (oldZnodeWithPath && newEntry) {
      const changeKind = changeOf(oldZnodeWithPath.znode, newEntry.znode)
      if (changeKind) yield buildDifference(oldZnodeWithPath.path, oldZnodeWithPath.znode, newEntry.znode, changeKind)
      oldZnodeWithPath = await next(oldZnodeIterator)
      newEntry = await next(newZnodeIterator)
    }
  }
}

async function next(znodeIterator: AsyncGenerator<ZnodeWithPath>): Promise<ZnodeWithPath | undefined> {
  const { value, done } = await znodeIterator.next()
  return done ? undefined : value
}

/** True if two znodes have the same data. Null and empty data count as different. */
export const isSameZnodeData = (data: Buffer | null, otherData: Buffer | null): boolean =>
  data === null || otherData === null ? data === otherData : data.equals(otherData)

function changeOf(oldZnode: Znode, newZnode: Znode): ZnodeDifference['change'] | undefined {
  const isDataChanged = !isSameZnodeData(oldZnode.data, newZnode.data)
  const isAclChanged = !isIdenticalAcl(oldZnode.acl ?? [], newZnode.acl ?? [])
  if (isDataChanged) return isAclChanged ? 'data and acl' : 'data'
  if (isAclChanged) return 'acl'
  return sameStat(oldZnode, newZnode) ? undefined : 'stat'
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

const sameStat = (oldZnode: Znode, newZnode: Znode): boolean =>
  znodeStatFields.every(statField => oldZnode[statField] === newZnode[statField])

const short = (znode: Znode | undefined, replayRules: ReplayRulesVersion): ZnodeSummaryFields | undefined =>
  znode && {
    isEphemeral: getClientVisibleOwner(znode.ephemeralOwner, replayRules) !== 0n,
    bytes: znode.data?.length ?? null,
    version: znode.version,
    mzxid: znode.mzxid,
    mtime: znode.mtime,
  }
