// Finds the largest znode of a snapshot and its logs, without keeping the tree.
import type { ByteString } from './jute.ts'
import type { TxnBody } from './transaction.ts'

/** The znode with most data. */
export interface LargestZnode {
  readonly key: ByteString
  readonly bytes: number
}

/**
 * Every znode of at least this size is tracked. A smaller one is tracked only if it is the largest small one so far.
 */
const largeZnodeBytes = 16 * 1024

export class LargestZnodeTracker {
  readonly #sizes = new Map<ByteString, number>()
  #largestSmall = 0

  /** Reads `key` only if the znode is tracked, because snapshots decode it on demand. */
  add(znode: { readonly key: ByteString; readonly dataBytes: number }): void {
    const { dataBytes } = znode
    if (dataBytes <= this.#largestSmall) return
    if (dataBytes < largeZnodeBytes) this.#largestSmall = dataBytes
    this.#sizes.set(znode.key, dataBytes)
  }

  /**
   * Applies a change. Ephemeral znodes keep counting until the next snapshot, because their owners will write them
   * again.
   */
  apply(change: TxnBody): void {
    if (change.kind === 'multi' && !change.changes.some(({ kind }) => kind === 'error'))
      for (const subChange of change.changes) this.apply(subChange)
    if (change.kind === 'delete') this.#sizes.delete(change.path.latin1())
    if (change.kind !== 'create' && change.kind !== 'setData') return
    const [key, dataBytes] = [change.path.latin1(), change.data?.length ?? 0]
    if (this.#sizes.has(key)) this.#sizes.set(key, dataBytes)
    else this.add({ key, dataBytes })
  }

  get largest(): LargestZnode {
    let largest: LargestZnode = { key: '', bytes: 0 }
    for (const [key, bytes] of this.#sizes) if (bytes > largest.bytes) largest = { key, bytes }
    return largest
  }
}
