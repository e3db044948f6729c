// Follows ZooKeeper's logs and checks that no transaction is missing.
// ZooKeeper itself skips a lost log or a bad record and then serves a wrong tree.

import { isNextZxid, type LogFileInfo } from './choose-files.ts'
import { type DamageNote, formatHex } from './damage.ts'
import { RecentTransactions } from './recent-transactions.ts'
import type { Transaction } from './transaction.ts'
import { decodeTransactionLog, type LogEnd, type LogRecord } from './transaction-log.ts'

export interface TransactionLogContinuity {
  /** The last transaction reached without a gap, or the zxid of the base. */
  readonly lastZxid: bigint
  /** The first transaction after the base snapshot. */
  readonly firstZxid: bigint | undefined
  /** The number of records after the base snapshot. */
  readonly records: number
  /**
   * How the logs end. `clean`: padding proves that nothing is lost after `lastZxid`. `open`: the newest log ends like a
   * copy of a live one or was not read to its end, or no log reaches the base. `broken`: something is missing.
   */
  readonly end: 'clean' | 'open' | 'broken'
  readonly since35: boolean
  /** True if the logs reach a transaction that is too late to be partly in the snapshot, going by `settledAfter`. */
  readonly isSettled: boolean
  readonly notes: readonly DamageNote[]
}

export interface ReadLogsUntilGapOptions {
  readonly base: bigint
  readonly logs: readonly LogFileInfo[]
  readonly open: (file: string) => AsyncIterable<Uint8Array>
  readonly upTo?: bigint | undefined
  /** Transactions after this time are known not to be in the snapshot. In ms, by the leaders' clocks. */
  readonly settledAfter?: number | undefined
  readonly onTransaction?: (transaction: Transaction) => void
  /** Like `onTransaction`, but also called for the records up to the base. */
  readonly onRecord?: (transaction: Transaction) => void
}

/** Reads the logs that `selectTransactionLogsAfterZxid` returned, and stops at the first gap. */
export async function readTransactionLogsUntilGap(options: ReadLogsUntilGapOptions): Promise<TransactionLogContinuity> {
  const logReader = new LogChainReader(options)
  for (const logFile of options.logs) {
    if (logReader.hasGap || logReader.isFinished) break
    await logReader.read(logFile, options.open(logFile.file))
  }
  return logReader.result()
}

/** Checks that logs continue each other. Pass it one log at a time, in ascending order. */
export class LogChainReader {
  readonly #base: bigint
  readonly #upTo: bigint | undefined
  readonly #settledAfter: number
  readonly #onTransaction: ((transaction: Transaction) => void) | undefined
  readonly #onRecord: ReadLogsUntilGapOptions['onRecord']
  readonly #notes: DamageNote[] = []
  readonly #recent = new RecentTransactions()
  #lastZxid: bigint
  #seenZxid: bigint | undefined
  #firstZxid: bigint | undefined
  #records = 0
  #since35 = false
  #isSettled = false
  #end: LogEnd['kind'] | undefined
  hasGap = false
  isFinished = false

  constructor({ base, upTo, settledAfter, onTransaction, onRecord }: Omit<ReadLogsUntilGapOptions, 'logs' | 'open'>) {
    this.#base = base
    this.#lastZxid = base
    this.#upTo = upTo
    this.#settledAfter = settledAfter ?? Number.POSITIVE_INFINITY
    this.#onTransaction = onTransaction
    this.#onRecord = onRecord
  }

  async read(logFile: LogFileInfo, logChunks: AsyncIterable<Uint8Array>): Promise<void> {
    // The first log may begin before the base; every later one must continue the one before.
    const startsInBase = this.#seenZxid === undefined && logFile.zxid <= this.#base
    const reachedZxid = this.#seenZxid ?? this.#base
    if (!startsInBase && !isNextZxid(reachedZxid, logFile.zxid) && !this.#recent.has(logFile.zxid)) {
      this.#break(
        logFile.file,
        0,
        `transaction ${formatHex(reachedZxid + 1n)}, or the first of a later epoch`,
        formatHex(logFile.zxid),
      )
      return
    }
    let isFirstOfFile = true
    for await (const logPart of decodeTransactionLog(logChunks)) {
      if (logPart.kind === 'end') {
        this.#noteEnd(logFile.file, logPart.end)
        return
      }
      for (const record of logPart.records) {
        this.#take(logFile, record, isFirstOfFile)
        if (this.hasGap || this.isFinished) return
        isFirstOfFile = false
      }
    }
  }

  result(): TransactionLogContinuity {
    const reachesBase = this.#seenZxid !== undefined && this.#seenZxid >= this.#base
    const isNeverWritten = this.#base === 0n && this.#end === undefined
    const isClean = isNeverWritten || (this.#end === 'padding' && reachesBase)
    return {
      lastZxid: this.#lastZxid,
      firstZxid: this.#firstZxid,
      records: this.#records,
      end: this.hasGap ? 'broken' : isClean ? 'clean' : 'open',
      since35: this.#since35,
      isSettled: this.#isSettled,
      notes: this.#notes,
    }
  }

  #take(logFile: LogFileInfo, { offset, transaction }: LogRecord, isFirstOfFile: boolean): void {
    const { zxid } = transaction
    const reachedZxid = isFirstOfFile ? undefined : this.#seenZxid
    if (isFirstOfFile && zxid !== logFile.zxid) {
      this.#break(logFile.file, offset, `${formatHex(logFile.zxid)}, as its name says`, formatHex(zxid))
      return
    }
    const isOld = this.#seenZxid !== undefined && zxid <= this.#seenZxid
    if (isOld && this.#recent.holds(transaction)) return // This duplicate was already applied when it first appeared.
    if ((reachedZxid !== undefined || isOld) && !isNextZxid(this.#seenZxid ?? zxid, zxid)) {
      this.#break(logFile.file, offset, `transaction ${formatHex((this.#seenZxid ?? 0n) + 1n)}`, formatHex(zxid))
      return
    }
    if (this.#upTo !== undefined && zxid > this.#upTo) {
      this.isFinished = true
      return
    }
    this.#seenZxid = zxid
    this.#recent.add(transaction)
    this.#since35 ||= transaction.since35
    this.#onRecord?.(transaction)
    if (zxid <= this.#base) return
    this.#firstZxid ??= zxid
    this.#lastZxid = zxid
    this.#records++
    this.#isSettled ||= transaction.time > this.#settledAfter
    this.#onTransaction?.(transaction)
  }

  #noteEnd(file: string, logEnd: LogEnd): void {
    this.#end = logEnd.kind
    if (logEnd.kind === 'padding' || logEnd.kind === 'bare-end') return
    this.#notes.push({ file, offset: logEnd.offset, expected: logEnd.expected, saw: logEnd.saw })
    if (logEnd.kind === 'damaged') this.hasGap = true
  }

  #break(file: string, offset: number, expected: string, saw: string): void {
    this.#notes.push({ file, offset, expected, saw })
    this.hasGap = true
  }
}
