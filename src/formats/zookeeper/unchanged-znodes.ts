// Aggregates the znodes that the logs don't change. Only their totals are kept in memory.

import { type Acl, OPEN_ACL } from './acl.ts'
import { type ZnodeTotals, znodeKeyToPath } from './print-tree.ts'
import type { ReplayRulesVersion } from './replay.ts'
import type { SnapshotZnode } from './snapshot-znode.ts'
import { getClientVisibleOwner, type Znode } from './tree.ts'
import { TreeDigest } from './tree-digest.ts'

/** One path is sampled per this many bytes. Ranges are split at sampled paths. */
const SAMPLE_BYTES = 16 * 1024
/** The memory overhead of holding a znode, on top of its bytes. */
const HELD_BYTES = 16

export type AclTable = ReadonlyMap<bigint, readonly Acl[]>

/** Decodes a snapshot's znode. Its data is a view, not a copy. */
export function snapshotZnodeToZnode(znode: SnapshotZnode, children: number, aclTable: AclTable): Znode {
  // A spread would take several times as long.
  const { czxid, mzxid, ctime, mtime, version, cversion, aversion, ephemeralOwner, pzxid } = znode.stat
  const acl = znode.isOpen ? OPEN_ACL : aclTable.get(znode.aclId)
  return {
    czxid,
    mzxid,
    ctime,
    mtime,
    version,
    cversion,
    aversion,
    ephemeralOwner,
    pzxid,
    data: znode.data,
    acl,
    children,
  }
}

export class UnchangedZnodeStats {
  readonly #replayRules: ReplayRulesVersion
  readonly #sampledPaths: string[] = []
  #znodeCount = 0
  #dataBytes = 0
  #ephemeralCount = 0
  #heldBytes = 0
  #nextSampleAtBytes = 0
  /** These znodes' share of the tree digest. ZooKeeper 3.4 has no digest. */
  readonly digest = new TreeDigest()
  /** The key of the first znode whose ACL is missing from the snapshot's table. */
  keyWithoutAcl: string | undefined

  constructor(replayRules: ReplayRulesVersion) {
    this.#replayRules = replayRules
  }

  add(znode: SnapshotZnode, aclTable: AclTable): void {
    this.#znodeCount++
    this.#dataBytes += znode.dataBytes
    if (znode.isOwned && getClientVisibleOwner(znode.ephemeralOwner, this.#replayRules) !== 0n) this.#ephemeralCount++
    if (!znode.isOpen && !aclTable.has(znode.aclId)) this.keyWithoutAcl ??= znode.key
    if (this.#replayRules === '3.6') this.digest.add(znode.path, znode.dataSpan, znode.statSpan)
    this.#heldBytes += znode.size + HELD_BYTES
    if (this.#heldBytes >= this.#nextSampleAtBytes) {
      this.#sampledPaths.push(znodeKeyToPath(znode.key))
      this.#nextSampleAtBytes = this.#heldBytes + SAMPLE_BYTES
    }
  }

  get totals(): ZnodeTotals {
    return { znodes: this.#znodeCount, dataBytes: this.#dataBytes, ephemerals: this.#ephemeralCount }
  }

  /** Cuts the paths into ranges that take about `maxBytes` bytes each to hold. */
  cuts(maxRangeBytes: number): string[] {
    const sampledPaths = this.#sampledPaths.toSorted()
    const pathRangeCount = Math.ceil(this.#heldBytes / maxRangeBytes)
    const rangeBoundaryPaths = Array.from({ length: Math.max(pathRangeCount - 1, 0) }, (_, boundaryIndex) =>
      sampledPaths.at(Math.floor(((boundaryIndex + 1) * sampledPaths.length) / pathRangeCount)),
    )
    return [...new Set(rangeBoundaryPaths.filter(boundaryPath => boundaryPath !== undefined))]
  }
}
