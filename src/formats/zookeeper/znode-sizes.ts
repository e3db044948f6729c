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
  apply(txnBody: TxnBody): void {
    if (txnBody.kind === 'multi' && !txnBody.subChanges.some(({ kind }) => kind === 'error'))
      for (const subChange of txnBody.subChanges) this.apply(subChange)
    if (txnBody.kind === 'delete') this.#dataBytesByKey.delete(txnBody.path.latin1())
    if (txnBody.kind !== 'create' && txnBody.kind !== 'setData') return
    const [znodeKey, dataBytes] = [txnBody.path.latin1(), txnBody.data?.length ?? 0]
    if (this.#dataBytesByKey.has(znodeKey)) this.#dataBytesByKey.set(znodeKey, dataBytes)
    else this.add({ key: znodeKey, dataBytes })
  }

  get largest(): LargestZnode {
    let largest: LargestZnode = { key: '', dataBytes: 0 }
    for (const [key, dataBytes] of this.#dataBytesByKey) if (dataBytes > largest.dataBytes) largest = { key, dataBytes }
    return largest
  }
}
