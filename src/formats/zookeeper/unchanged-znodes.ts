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
export const snapshotZnodeToZnode = (found: SnapshotZnode, children: number, acls: AclTable): Znode => ({
  ...found.stat,
  data: found.data,
  acl: found.isOpen ? OPEN_ACL : acls.get(found.aclId),
  children,
})

export class UnchangedZnodeStats {
  readonly #rules: ReplayRulesVersion
  readonly #samples: string[] = []
  #znodes = 0
  #dataBytes = 0
  #ephemerals = 0
  #bytes = 0
  #sampled = 0
  /** These znodes' share of the tree digest. ZooKeeper 3.4 has no digest. */
  readonly digest = new TreeDigest()
  /** The key of the first znode whose ACL is missing from the snapshot's table. */
  withoutAcl: string | undefined

  constructor(rules: ReplayRulesVersion) {
    this.#rules = rules
  }

  add(found: SnapshotZnode, acls: AclTable): void {
    this.#znodes++
    this.#dataBytes += found.dataBytes
    if (found.isOwned && getClientVisibleOwner(found.ephemeralOwner, this.#rules) !== 0n) this.#ephemerals++
    if (!found.isOpen && !acls.has(found.aclId)) this.withoutAcl ??= found.key
    if (this.#rules === '3.6') this.digest.add(found.path, found.dataSpan, found.statSpan)
    this.#bytes += found.size + HELD_BYTES
    if (this.#bytes >= this.#sampled) {
      this.#samples.push(znodeKeyToPath(found.key))
      this.#sampled = this.#bytes + SAMPLE_BYTES
    }
  }

  get totals(): ZnodeTotals {
    return { znodes: this.#znodes, dataBytes: this.#dataBytes, ephemerals: this.#ephemerals }
  }

  /** Cuts the paths into ranges that take about `atMost` bytes each to hold. */
  cuts(atMost: number): string[] {
    const samples = this.#samples.toSorted()
    const ranges = Math.ceil(this.#bytes / atMost)
    const cuts = Array.from({ length: Math.max(ranges - 1, 0) }, (_, at) =>
      samples.at(Math.floor(((at + 1) * samples.length) / ranges)),
    )
    return [...new Set(cuts.filter(cut => cut !== undefined))]
  }
}
