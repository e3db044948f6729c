// Decodes ZooKeeper transaction logs as a stream. A record is checksum (8), length (4), body, 'B'; files are
// preallocated with zeros (apache/zookeeper FileTxnLog.java).

import { adler32FromView } from './adler32.ts'
import { BufferedStreamReader } from './byte-window.ts'
import { DamagedFileError, formatHex } from './damage.ts'
import { FILE_HEADER_BYTES, FORMAT_VERSION, MAX_FIELD_BYTES } from './snapshot.ts'
import { decodeTransaction, type Transaction } from './transaction.ts'

const LOG_MAGIC = 0x5a4b4c47 // The ASCII bytes "ZKLG".
/** The size of a record's frame, which consists of its checksum and its length. */
const FRAME_BYTES = 12
const END_OF_RECORD = 0x42
/** The smallest size of a record's body, which has at least its TxnHeader. */
const SMALLEST_BODY = 32
const RECORDS_AT_ONCE = 512

export interface LogRecord {
  /** The record's byte offset in the file. */
  readonly offset: number
  readonly transaction: Transaction
}

/**
 * The way in which a log ends. Only `padding` proves that nothing is missing after the last record. `torn`, `hole`,
 * `bare-end` and `no-header` are normal after a crash, or in a copy of a live log.
 */
export type LogEnd =
  /** Zeros from the last record to the end. */
  | { readonly kind: 'padding'; readonly offset: number }
  /** The file ends after a whole record, without padding. */
  | { readonly kind: 'bare-end'; readonly offset: number }
  /** The last record is not complete, and no whole record follows. */
  | { readonly kind: 'torn'; readonly offset: number; readonly expected: string; readonly saw: string }
  /** Zeros after the last record, and then other bytes, which were copied later. */
  | { readonly kind: 'hole'; readonly offset: number; readonly expected: string; readonly saw: string }
  /** The file does not begin like a log, and contains no whole record. */
  | { readonly kind: 'no-header'; readonly offset: number; readonly expected: string; readonly saw: string }
  /** A record or the header is wrong, and whole records follow. */
  | { readonly kind: 'damaged'; readonly offset: number; readonly expected: string; readonly saw: string }

export type LogPart =
  | { readonly kind: 'records'; readonly records: readonly LogRecord[] }
  | { readonly kind: 'end'; readonly end: LogEnd }

/** Yields records in batches, then how the log ends. Every record was verified. */
export async function* decodeTransactionLog(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<LogPart> {
  const window = new BufferedStreamReader(bytes)
  try {
    const badHeader = await findHeaderError(window)
    if (badHeader) {
      yield { kind: 'end', end: await endAt(window, badHeader, 'no-header') }
      return
    }
    window.take(FILE_HEADER_BYTES)
    for (;;) {
      const { records, trouble, ended } = await someRecords(window)
      if (records.length > 0) yield { kind: 'records', records }
      if (trouble) {
        yield { kind: 'end', end: await endAt(window, trouble, 'torn') }
        return
      }
      if (ended) {
        yield { kind: 'end', end: await zerosOrHole(window) }
        return
      }
    }
  } finally {
    await window.close()
  }
}

async function findHeaderError(window: BufferedStreamReader): Promise<DamagedFileError | undefined> {
  if (!(await window.fill(FILE_HEADER_BYTES))) {
    return new DamagedFileError(0, 'the 16-byte header of a transaction log', `a file of ${window.available} bytes`)
  }
  const magic = window.bytes.readUInt32BE(window.offset)
  if (magic !== LOG_MAGIC) return new DamagedFileError(0, 'ZKLG, the mark of a transaction log', formatHex(magic))
  const version = window.bytes.readInt32BE(window.offset + 4)
  if (version !== FORMAT_VERSION) return new DamagedFileError(4, `format version ${FORMAT_VERSION}`, String(version))
  return undefined
}

interface SomeRecords {
  readonly records: readonly LogRecord[]
  readonly trouble?: DamagedFileError
  readonly ended?: boolean
}

/** Reads a batch of records. It stops before the first bad one, and leaves the window there. */
async function someRecords(window: BufferedStreamReader): Promise<SomeRecords> {
  const records: LogRecord[] = []
  while (records.length < RECORDS_AT_ONCE) {
    if (window.available < FRAME_BYTES) {
      if (records.length > 0) return { records }
      if (!(await window.fill(FRAME_BYTES))) return { records, ended: true }
    }
    const offset = window.position
    const length = window.view.getInt32(window.offset + 8)
    if (length === 0 && window.view.getBigInt64(window.offset) === 0n) return { records, ended: true }
    const size = FRAME_BYTES + length + 1
    if (length < SMALLEST_BODY || length > MAX_FIELD_BYTES) {
      return { records, trouble: new DamagedFileError(offset + 8, 'the length of a record', String(length)) }
    }
    if (window.available < size) {
      if (records.length > 0) return { records }
      if (!(await window.fill(size))) {
        return {
          records,
          trouble: new DamagedFileError(offset, `a record of ${size} bytes`, `${window.available} bytes`),
        }
      }
    }
    try {
      records.push({ offset, transaction: wholeRecord(window, length) })
    } catch (error) {
      if (error instanceof DamagedFileError) return { records, trouble: error }
      throw error
    }
    window.take(size)
  }
  return { records }
}

function wholeRecord({ bytes, view, offset: at, position: offset }: BufferedStreamReader, length: number): Transaction {
  const start = at + FRAME_BYTES
  const end = start + length
  const mark = bytes[end]
  if (mark !== END_OF_RECORD) {
    throw new DamagedFileError(offset + FRAME_BYTES + length, "0x42, the 'B' that ends a record", formatHex(mark ?? 0))
  }
  const sum = adler32FromView(view, start, end)
  if (view.getUint32(at) !== 0 || view.getUint32(at + 4) !== sum) {
    throw new DamagedFileError(
      offset,
      `a record with checksum ${formatHex(view.getBigUint64(at))}`,
      `one with ${formatHex(sum)}`,
    )
  }
  return decodeTransaction(bytes, start, end, offset - at)
}

/**
 * Classifies a bad record. An incomplete write leaves no intact records after it, so finding one means that the log is
 * damaged.
 */
async function endAt(
  window: BufferedStreamReader,
  error: DamagedFileError,
  fallbackKind: 'torn' | 'no-header',
): Promise<LogEnd> {
  const { offset, expected, saw } = error
  // A server writes the 'B' as 0x42, or has not written it yet (0). Anything else was changed
  // later.
  const isMarkerError = error.expected.startsWith('0x42')
  if (isMarkerError && saw === '0x0') return { kind: 'torn', offset, expected, saw }
  const whole = await nextWholeRecord(window)
  if (!whole && !isMarkerError) return { kind: fallbackKind, offset, expected, saw }
  const suffix = whole ? `, and whole records behind it: ${formatHex(whole.zxid)} at byte ${whole.offset}` : ''
  return { kind: 'damaged', offset, expected, saw: saw + suffix }
}

/** Searches for the next record with a right checksum. */
async function nextWholeRecord(window: BufferedStreamReader): Promise<{ offset: number; zxid: bigint } | undefined> {
  const minBytes = FRAME_BYTES + SMALLEST_BODY + 2
  while (window.available >= minBytes || (await window.fill(minBytes))) {
    window.take(1)
    const { bytes, offset } = window
    // The upper half of a checksum is 0, and no record has the checksum 0.
    if (bytes.readUInt32BE(offset) !== 0 || bytes.readUInt32BE(offset + 4) === 0) continue
    const length = bytes.readInt32BE(offset + 8)
    if (length < SMALLEST_BODY || length > MAX_FIELD_BYTES || !(await window.fill(FRAME_BYTES + length + 1))) continue
    try {
      const transaction = wholeRecord(window, length)
      return { offset: window.position, zxid: transaction.zxid }
    } catch (error) {
      if (!(error instanceof DamagedFileError)) throw error
    }
  }
  return undefined
}

async function zerosOrHole(window: BufferedStreamReader): Promise<LogEnd> {
  const offset = window.position
  let zeroCount = 0
  while (await window.fill(1)) {
    const chunk = window.bytes.subarray(window.offset)
    if (!chunk.equals(Buffer.alloc(chunk.length))) {
      const pos = zeroCount + chunk.findIndex(byte => byte !== 0)
      return { kind: 'hole', offset, expected: 'a record, or zeros to the end', saw: `${pos} zeros, then other bytes` }
    }
    zeroCount += chunk.length
    window.take(chunk.length)
  }
  return { kind: zeroCount < FRAME_BYTES ? 'bare-end' : 'padding', offset }
}
