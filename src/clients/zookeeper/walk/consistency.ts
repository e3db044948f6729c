// Determines which zxid a set of read znodes corresponds to. Each response shows the state at the zxid in its header
// (apache/zookeeper, CommitProcessor).
import type { ByteString } from '../../../formats/zookeeper/jute.ts'

/**
 * How consistent a copy is. `exact`: the state at `zxid`. `except`: the same, apart from the znodes in `changedPaths`.
 * `fuzzy`: each znode is from some zxid between `first` and `last`.
 */
export type CopyConsistency =
  | { readonly claim: 'exact'; readonly zxid: bigint }
  | { readonly claim: 'except'; readonly zxid: bigint; readonly changedPaths: readonly ByteString[] }
  | { readonly claim: 'fuzzy'; readonly first: bigint; readonly last: bigint; readonly changedPaths: number }

/** Beyond this number, changed znodes are only counted, not listed. */
const maxListedChangedZnodes = 1000

/** The first line of a copy lists its unproven znodes, and a reader keeps a whole line in memory. */
const maxUnprovenPathBytes = 8 * 1024 * 1024

/** A finished copy: the state at `zxid`, apart from the znodes in `unproven`. */
export interface CopyResult {
  /** The zxid when the copy began. */
  readonly firstZxid: bigint
  readonly zxid: bigint
  readonly unproven: readonly ByteString[]
  /** The number of znodes that were deleted before their ACL was checked again. */
  readonly unchecked: number
}

/** `orphanPaths` were removed from the copy, so they are unproven too. `lastZxid` is the zxid of the last answer. */
export function toCopyConsistency(
  { firstZxid, zxid, unproven }: CopyResult,
  orphanPaths: readonly ByteString[],
  lastZxid: bigint,
): CopyConsistency {
  const unprovenPaths = [...new Set([...unproven, ...orphanPaths])]
  if (unprovenPaths.length === 0) return { claim: 'exact', zxid }

  const pathBytes = unprovenPaths.reduce((sum, path) => sum + path.length, 0)
  if (pathBytes <= maxUnprovenPathBytes) return { claim: 'except', zxid, changedPaths: unprovenPaths }
  return { claim: 'fuzzy', first: firstZxid, last: lastZxid, changedPaths: unprovenPaths.length }
}

export class ConsistencyTracker {
  /** The zxids of the first and the last answer. */
  first = -1n
  last = -1n
  readonly #changedPaths = new Set<ByteString>()
  #unlistedCount = 0

  heard(responseZxid: bigint): void {
    if (responseZxid <= this.last) return
    if (this.first < 0n) this.first = responseZxid
    this.last = responseZxid
  }

  /** Records that this znode may have been different at `first`. */
  changed(changedPath: ByteString): void {
    if (this.#changedPaths.size < maxListedChangedZnodes) this.#changedPaths.add(changedPath)
    else if (!this.#changedPaths.has(changedPath)) this.#unlistedCount++
  }

  /**
   * The consistency of the copy. ACL changes have no zxid, so if there were transactions during the copy, each ACL is
   * as it was when it was read.
   */
  get claim(): CopyConsistency {
    const { first, last } = this
    if (first === last) return { claim: 'exact', zxid: first }
    if (this.#unlistedCount === 0) return { claim: 'except', zxid: first, changedPaths: [...this.#changedPaths] }
    return { claim: 'fuzzy', first, last, changedPaths: this.#changedPaths.size + this.#unlistedCount }
  }
}
