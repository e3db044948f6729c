// Follows ZooKeeper's logs and checks that no transaction is missing.
// ZooKeeper itself skips a lost log or a bad record and then serves a wrong tree.

import { isNextZxid, type LogFileInfo } from './choose-files.ts'
import { type DamageNote, formatHex } from './damage.ts'
import { RecentTransactions } from './recent-transactions.ts'
import type { Transaction } from './transaction.ts'
import { decodeTransactionLog, type LogEnd, type LogRecord } from './transaction-log.ts'

/** Where the logs go on in a later epoch. What lay between may be lost, and no zxid would show it. */
export interface EpochJump {
  readonly from: bigint
  readonly to: bigint
  /** Only between two files can one be missing. */
  readonly beginsFile: boolean
}

export interface TransactionLogContinuity {
  /** The last transaction reached without a gap, or the zxid of the base. */
  readonly lastZxid: bigint
  /** The first transaction after the base snapshot. */
  readonly firstZxid: bigint | undefined
  /** The number of records after the base snapshot. */
  readonly recordCount: number
  /**
   * How the logs end. `clean`: padding proves that nothing is lost after `lastZxid`. `open`: the newest log ends like a
   * copy of a live one or was not read to its end, or no log reaches the base. `broken`: something is missing.
   */
  readonly end: 'clean' | 'open' | 'broken'
  readonly epochJumps: readonly EpochJump[]
  readonly needsZk35: boolean
  /** True if the logs reach a transaction that is too late to be partly in the snapshot, going by `settledAfter`. */
  readonly isPastSnapshotWrite: boolean
  readonly notes: readonly DamageNote[]
}

export interface ReadLogsUntilGapOptions {
  readonly base: bigint
  readonly logs: readonly LogFileInfo[]
  readonly open: (logFileName: string) => AsyncIterable<Uint8Array>
  readonly upTo?: bigint | undefined
  /** Transactions after this time are known not to be in the snapshot. In ms, by the leaders' clocks. */
  readonly settledAfter?: number | undefined
  readonly onTransaction?: (transaction: Transaction) => void
  /** Like `onTransaction`, but also called for the records up to the base. */
  readonly onRecord?: (transaction: Transaction) => void
}

/** Reads the logs that `selectTransactionLogsAfterZxid` returned, and stops at the first gap. */
export async function readTransactionLogsUntilGap(options: ReadLogsUntilGapOptions): Promise<TransactionLogContinuity> {
  const logChainReader = new LogChainReader(options)
  for (const logFile of options.logs) {
    if (logChainReader.hasGap || logChainReader.hasReachedUpTo) break
    await logChainReader.read(logFile, options.open(logFile.file))
  }
  return logChainReader.result()
}

/** Checks that logs continue each other. Pass it one log at a time, in ascending order. */
export class LogChainReader {
  readonly #baseZxid: bigint
  readonly #upToZxid: bigint | undefined
  readonly #settledAfterMs: number
  readonly #onTransaction: ((transaction: Transaction) => void) | undefined
  readonly #onRecord: ReadLogsUntilGapOptions['onRecord']
  readonly #damageNotes: DamageNote[] = []
  readonly #epochJumps: EpochJump[] = []
  readonly #recent = new RecentTransactions()
  #lastZxid: bigint
  #lastReadZxid: bigint | undefined
  #firstZxid: bigint | undefined
  #recordCount = 0
  #isZk35Plus = false
  #isPastSnapshot = false
  #lastLogEndKind: LogEnd['kind'] | undefined
  hasGap = false
  hasReachedUpTo = false

  constructor({ base, upTo, settledAfter, onTransaction, onRecord }: Omit<ReadLogsUntilGapOptions, 'logs' | 'open'>) {
    this.#baseZxid = base
    this.#lastZxid = base
    this.#upToZxid = upTo
    this.#settledAfterMs = settledAfter ?? Number.POSITIVE_INFINITY
    this.#onTransaction = onTransaction
    this.#onRecord = onRecord
  }

  async read(logFile: LogFileInfo, logChunks: AsyncIterable<Uint8Array>): Promise<void> {
    if (!this.#continues(logFile.zxid) && !this.#recent.has(logFile.zxid)) {
      this.#break(
        logFile.file,
        0,
        `transaction ${formatHex(this.#lastZxid + 1n)}, or the first of a later epoch`,
        formatHex(logFile.zxid),
      )
      return
    }
    let isFirstRecordOfFile = true
    for await (const recordBatchOrEnd of decodeTransactionLog(logChunks)) {
      if (recordBatchOrEnd.kind === 'end') {
        this.#noteEnd(logFile.file, recordBatchOrEnd.logEnd)
        return
      }
      for (const record of recordBatchOrEnd.records) {
        this.#take(logFile, record, isFirstRecordOfFile)
        if (this.hasGap || this.hasReachedUpTo) return
        isFirstRecordOfFile = false
      }
    }
  }

  result(): TransactionLogContinuity {
    const hasReadUpToBase = this.#lastReadZxid !== undefined && this.#lastReadZxid >= this.#baseZxid
    const isNewServerWithoutLogs = this.#baseZxid === 0n && this.#lastLogEndKind === undefined
    const endsCleanly = isNewServerWithoutLogs || (this.#lastLogEndKind === 'padding' && hasReadUpToBase)
    return {
      lastZxid: this.#lastZxid,
      firstZxid: this.#firstZxid,
      recordCount: this.#recordCount,
      end: this.hasGap ? 'broken' : endsCleanly ? 'clean' : 'open',
      epochJumps: this.#epochJumps,
      needsZk35: this.#isZk35Plus,
      isPastSnapshotWrite: this.#isPastSnapshot,
      notes: this.#damageNotes,
    }
  }

  #take(logFile: LogFileInfo, { offset, transaction }: LogRecord, isFirstRecordOfFile: boolean): void {
    const { zxid } = transaction
    if (isFirstRecordOfFile && zxid !== logFile.zxid) {
      this.#break(logFile.file, offset, `${formatHex(logFile.zxid)}, as its name says`, formatHex(zxid))
      return
    }
    const wasRead = this.#lastReadZxid !== undefined && zxid <= this.#lastReadZxid
    if (wasRead && this.#recent.holds(transaction)) return // This duplicate was already applied when it first appeared.
    if (!this.#continues(zxid)) {
      this.#break(logFile.file, offset, `transaction ${formatHex((this.#lastReadZxid ?? 0n) + 1n)}`, formatHex(zxid))
      return
    }
    if (this.#upToZxid !== undefined && zxid > this.#upToZxid) {
      this.hasReachedUpTo = true
      return
    }
    this.#lastReadZxid = zxid
    this.#recent.add(transaction)
    this.#isZk35Plus ||= transaction.isZk35Plus
    this.#onRecord?.(transaction)
    if (zxid <= this.#baseZxid) return
    this.#firstZxid ??= zxid
    // An ensemble's first transaction is 0x100000001.
    if (zxid !== this.#lastZxid + 1n && (this.#lastZxid !== 0n || zxid !== 0x1_0000_0001n))
      this.#epochJumps.push({ from: this.#lastZxid, to: zxid, beginsFile: isFirstRecordOfFile })
    this.#lastZxid = zxid
    this.#recordCount++
    this.#isPastSnapshot ||= transaction.time > this.#settledAfterMs
    this.#onTransaction?.(transaction)
  }

  /** A gap before the base is no loss. A follower's log has one where the leader has sent it a snapshot. */
  #continues(zxid: bigint): boolean {
    return zxid > (this.#lastReadZxid ?? -1n) && (zxid <= this.#baseZxid || isNextZxid(this.#lastZxid, zxid))
  }

  #noteEnd(logFileName: string, logEnd: LogEnd): void {
    this.#lastLogEndKind = logEnd.kind
    if (logEnd.kind === 'padding' || logEnd.kind === 'bare-end') return
    this.#damageNotes.push({
      file: logFileName,
      offset: logEnd.offset,
      expected: logEnd.expected,
      observed: logEnd.observed,
    })
    if (logEnd.kind === 'damaged') this.hasGap = true
  }

  #break(logFileName: string, offset: number, expectedText: string, observedText: string): void {
    this.#damageNotes.push({ file: logFileName, offset, expected: expectedText, observed: observedText })
    this.hasGap = true
  }
}
