// Remembers the last transactions of a log, to recognize those that were logged twice.
import type { Transaction } from './transaction.ts'

/**
 * How many transactions are remembered. A server that joins while others write can log some proposals twice:
 * FileTxnLog.append (apache/zookeeper) warns "Current zxid … is <= …" and writes the record. Seen on 3.8.0.
 */
const remembered = 4096

/** A ring buffer of recent transactions. It omits their data, since a record can have a megabyte. */
export class RecentTransactions {
  readonly #zxids = new BigUint64Array(remembered)
  readonly #sessions = new BigUint64Array(remembered)
  readonly #cxids = new Int32Array(remembered)
  readonly #timesMs = new Float64Array(remembered)
  readonly #changeKinds: string[] = []
  #nextIndex = 0

  add({ zxid, session, cxid, time, change }: Transaction): void {
    const ringIndex = this.#nextIndex
    this.#nextIndex = (ringIndex + 1) % remembered
    this.#zxids[ringIndex] = zxid
    this.#sessions[ringIndex] = session
    this.#cxids[ringIndex] = cxid
    this.#timesMs[ringIndex] = time
    this.#changeKinds[ringIndex] = change.kind
  }

  has(zxid: bigint): boolean {
    return this.#placeOf(zxid) >= 0
  }

  /** True if this exact transaction was seen: same request, session and time. */
  holds({ zxid, session, cxid, time, change }: Transaction): boolean {
    const ringIndex = this.#placeOf(zxid)
    return (
      ringIndex >= 0 &&
      this.#sessions[ringIndex] === session &&
      this.#cxids[ringIndex] === cxid &&
      this.#timesMs[ringIndex] === time &&
      this.#changeKinds[ringIndex] === change.kind
    )
  }

  /** Returns the slot that holds the zxid, or -1. Unused slots never match, because no transaction has the zxid 0. */
  #placeOf(zxid: bigint): number {
    return this.#zxids.indexOf(zxid)
  }
}
