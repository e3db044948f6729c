// Finds the largest znode of a snapshot and its logs, without keeping the tree.
import type { ByteString } from './jute.ts'
import type { TxnBody } from './transaction.ts'

/** The znode with most data. */
export interface LargestZnode {
  readonly key: ByteString
  readonly dataBytes: number
}

/**
 * Every znode of at least this size is tracked. A smaller one is tracked only if it is the largest small one so far.
 */
const largeZnodeBytes = 16 * 1024

export class LargestZnodeTracker {
  readonly #dataBytesByKey = new Map<ByteString, number>()
  #largestSmallBytes = 0

  /** Reads `key` only if the znode is tracked, because snapshots decode it on demand. */
  add(znode: { readonly key: ByteString; readonly dataBytes: number }): void {
    const { dataBytes } = znode
    if (dataBytes <= this.#largestSmallBytes) return
    if (dataBytes < largeZnodeBytes) this.#largestSmallBytes = dataBytes
    this.#dataBytesByKey.set(znode.key, dataBytes)
  }

  /**
   * Applies a change. Ephemeral znodes keep counting until the next snapshot, because their owners will write them
   * again.
   */
  apply(change: TxnBody): void {
    if (change.kind === 'multi' && !change.subChanges.some(({ kind }) => kind === 'error'))
      for (const subChange of change.subChanges) this.apply(subChange)
    if (change.kind === 'delete') this.#dataBytesByKey.delete(change.path.latin1())
    if (change.kind !== 'create' && change.kind !== 'setData') return
    const [key, dataBytes] = [change.path.latin1(), change.data?.length ?? 0]
    if (this.#dataBytesByKey.has(key)) this.#dataBytesByKey.set(key, dataBytes)
    else this.add({ key, dataBytes })
  }

  get largest(): LargestZnode {
    let largest: LargestZnode = { key: '', dataBytes: 0 }
    for (const [key, dataBytes] of this.#dataBytesByKey) if (dataBytes > largest.dataBytes) largest = { key, dataBytes }
    return largest
  }
}
