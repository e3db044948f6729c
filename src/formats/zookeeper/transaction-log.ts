// Decodes ZooKeeper transaction logs as a stream. A record is checksum (8), length (4), body, 'B'; files are
// preallocated with zeros (apache/zookeeper FileTxnLog.java).

import { adler32FromView } from './adler32.ts'
import { BufferedStreamReader } from './byte-window.ts'
import { DamagedFileError, formatHex } from './damage.ts'
import { FILE_HEADER_BYTES, FORMAT_VERSION, MAX_FIELD_BYTES } from './snapshot.ts'
import { decodeTransaction, type Transaction } from './transaction.ts'

const LOG_MAGIC = 0x5a4b4c47 // The ASCII bytes "ZKLG".
/** The size of a record's frame, which consists of its checksum and its length. */
export const FRAME_BYTES = 12
const END_OF_RECORD = 0x42
/** The smallest size of a record's body, which has at least its TxnHeader. */
export const SMALLEST_BODY = 32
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
  | { readonly kind: 'torn'; readonly offset: number; readonly expected: string; readonly observed: string }
  /** Zeros after the last record, and then other bytes, which were copied later. */
  | { readonly kind: 'hole'; readonly offset: number; readonly expected: string; readonly observed: string }
  /** The file does not begin like a log, and contains no whole record. */
  | { readonly kind: 'no-header'; readonly offset: number; readonly expected: string; readonly observed: string }
  /** A record or the header is wrong, and whole records follow. */
  | { readonly kind: 'damaged'; readonly offset: number; readonly expected: string; readonly observed: string }

export type LogPart =
  | { readonly kind: 'records'; readonly records: readonly LogRecord[] }
  | { readonly kind: 'end'; readonly logEnd: LogEnd }

/** Yields records in batches, then how the log ends. Every record was verified. */
export async function* decodeTransactionLog(logChunks: AsyncIterable<Uint8Array>): AsyncGenerator<LogPart> {
  const streamReader = new BufferedStreamReader(logChunks)
  try {
    const headerError = await findHeaderError(streamReader)
    if (headerError) {
      yield { kind: 'end', logEnd: await endAt(streamReader, headerError, 'no-header') }
      return
    }
    streamReader.take(FILE_HEADER_BYTES)
    for (;;) {
      const { records: decodedRecords, recordError, isAtEnd } = await someRecords(streamReader)
      if (decodedRecords.length > 0) yield { kind: 'records', records: decodedRecords }
      if (recordError) {
        yield { kind: 'end', logEnd: await endAt(streamReader, recordError, 'torn') }
        return
      }
      if (isAtEnd) {
        yield { kind: 'end', logEnd: await zerosOrHole(streamReader) }
        return
      }
    }
  } finally {
    await streamReader.close()
  }
}

async function findHeaderError(stream: BufferedStreamReader): Promise<DamagedFileError | undefined> {
  if (!(await stream.fill(FILE_HEADER_BYTES))) {
    return new DamagedFileError(0, 'the 16-byte header of a transaction log', `a file of ${stream.available} bytes`)
  }
  const magic = stream.bytes.readUInt32BE(stream.offset)
  if (magic !== LOG_MAGIC) return new DamagedFileError(0, 'ZKLG, the mark of a transaction log', formatHex(magic))
  const version = stream.bytes.readInt32BE(stream.offset + 4)
  if (version !== FORMAT_VERSION) return new DamagedFileError(4, `format version ${FORMAT_VERSION}`, String(version))
  return undefined
}

interface SomeRecords {
  readonly records: readonly LogRecord[]
  readonly recordError?: DamagedFileError
  readonly isAtEnd?: boolean
}

/** Reads a batch of records. It stops before the first bad one, and leaves the window there. */
async function someRecords(stream: BufferedStreamReader): Promise<SomeRecords> {
  const records: LogRecord[] = []
  while (records.length < RECORDS_AT_ONCE) {
    if (stream.available < FRAME_BYTES) {
      if (records.length > 0) return { records }
      if (!(await stream.fill(FRAME_BYTES))) return { records, isAtEnd: true }
    }
    const recordAt = stream.position
    const bodyLength = stream.view.getInt32(stream.offset + 8)
    if (bodyLength === 0 && stream.view.getBigInt64(stream.offset) === 0n) return { records, isAtEnd: true }
    const recordSize = FRAME_BYTES + bodyLength + 1
    if (bodyLength < SMALLEST_BODY || bodyLength > MAX_FIELD_BYTES) {
      return { records, recordError: new DamagedFileError(recordAt + 8, 'the length of a record', String(bodyLength)) }
    }
    if (stream.available < recordSize) {
      if (records.length > 0) return { records }
      if (!(await stream.fill(recordSize))) {
        return {
          records,
          recordError: new DamagedFileError(recordAt, `a record of ${recordSize} bytes`, `${stream.available} bytes`),
        }
      }
    }
    try {
      records.push({ offset: recordAt, transaction: wholeRecord(stream, bodyLength) })
    } catch (error) {
      if (error instanceof DamagedFileError) return { records, recordError: error }
      throw error
    }
    stream.take(recordSize)
  }
  return { records }
}

function wholeRecord({ bytes, view, offset: at, position: offset }: BufferedStreamReader, length: number): Transaction {
  const bodyStart = at + FRAME_BYTES
  const bodyEnd = bodyStart + length
  const mark = bytes[bodyEnd]
  if (mark !== END_OF_RECORD) {
    throw new DamagedFileError(offset + FRAME_BYTES + length, "0x42, the 'B' that ends a record", formatHex(mark ?? 0))
  }
  const computedChecksum = adler32FromView(view, bodyStart, bodyEnd)
  if (view.getUint32(at) !== 0 || view.getUint32(at + 4) !== computedChecksum) {
    throw new DamagedFileError(
      offset,
      `a record with checksum ${formatHex(view.getBigUint64(at))}`,
      `one with ${formatHex(computedChecksum)}`,
    )
  }
  return decodeTransaction(bytes, bodyStart, bodyEnd, offset - at)
}

/**
 * Classifies a bad record. An incomplete write leaves no intact records after it, so finding one means that the log is
 * damaged.
 */
async function endAt(
  stream: BufferedStreamReader,
  error: DamagedFileError,
  fallbackLogEndKind: 'torn' | 'no-header',
): Promise<LogEnd> {
  const { offset, expected: expectedText, observed } = error
  // A server writes the 'B' as 0x42, or has not written it yet (0). Anything else was changed
  // later.
  const isEndMarkerError = error.expected.startsWith('0x42')
  if (isEndMarkerError && observed === '0x0') return { kind: 'torn', offset, expected: expectedText, observed }
  const whole = await nextWholeRecord(stream)
  if (!whole && !isEndMarkerError) return { kind: fallbackLogEndKind, offset, expected: expectedText, observed }
  const messageSuffix = whole ? `, and whole records behind it: ${formatHex(whole.zxid)} at byte ${whole.offset}` : ''
  return { kind: 'damaged', offset, expected: expectedText, observed: observed + messageSuffix }
}

/** Searches for the next record with a right checksum. */
async function nextWholeRecord(stream: BufferedStreamReader): Promise<{ offset: number; zxid: bigint } | undefined> {
  const minRecordBytes = FRAME_BYTES + SMALLEST_BODY + 2
  while (stream.available >= minRecordBytes || (await stream.fill(minRecordBytes))) {
    stream.take(1)
    const { bytes, offset: bufferOffset } = stream
    // The upper half of a checksum is 0, and no record has the checksum 0.
    if (bytes.readUInt32BE(bufferOffset) !== 0 || bytes.readUInt32BE(bufferOffset + 4) === 0) continue
    const length = bytes.readInt32BE(bufferOffset + 8)
    if (length < SMALLEST_BODY || length > MAX_FIELD_BYTES || !(await stream.fill(FRAME_BYTES + length + 1))) continue
    try {
      const transaction = wholeRecord(stream, length)
      return { offset: stream.position, zxid: transaction.zxid }
    } catch (error) {
      if (!(error instanceof DamagedFileError)) throw error
    }
  }
  return undefined
}

async function zerosOrHole(stream: BufferedStreamReader): Promise<LogEnd> {
  const offset = stream.position
  let zeroByteCount = 0
  while (await stream.fill(1)) {
    const trailingChunk = stream.bytes.subarray(stream.offset)
    if (!trailingChunk.equals(Buffer.alloc(trailingChunk.length))) {
      const pos = zeroByteCount + trailingChunk.findIndex(byte => byte !== 0)
      return {
        kind: 'hole',
        offset,
        expected: 'a record, or zeros to the end',
        observed: `${pos} zeros, then other bytes`,
      }
    }
    zeroByteCount += trailingChunk.length
    stream.take(trailingChunk.length)
  }
  return { kind: zeroByteCount < FRAME_BYTES ? 'bare-end' : 'padding', offset }
}
