// Writes a LevelDB directory with all values in one write-ahead log.
// Sources: google/leveldb doc/log_format.md, db/version_edit.cc, db/write_batch.cc.
import { maskedCrc32c } from './crc32c.ts'
import { logBlockBytes, logFragmentTypes, logHeaderBytes } from './log-file.ts'
import { levelDbComparatorName } from './manifest.ts'

const { full, first, middle, last } = logFragmentTypes

const manifestNumber = 2
const logNumber = 3

/** Returns the files of a LevelDB with these values. Keys have one character per byte. */
export function buildLevelDbFiles(values: ReadonlyMap<string, Uint8Array>): ReadonlyMap<string, Buffer> {
  const manifest = `MANIFEST-${String(manifestNumber).padStart(6, '0')}`
  const batches = [...values].map(([key, value], index) => batch(BigInt(index + 1), key, value))
  return new Map([
    ['CURRENT', Buffer.from(`${manifest}\n`)],
    [manifest, logFile([versionEdit()])],
    [`${String(logNumber).padStart(6, '0')}.log`, logFile(batches)],
  ])
}

/**
 * Builds the only record of the manifest. Its tags are: comparator 1, log number 2, next file 3, last sequence 4,
 * previous log 9.
 */
function versionEdit(): Buffer {
  const fields = [
    varint(1),
    encodeLengthPrefixed(Buffer.from(levelDbComparatorName)),
    ...[2, logNumber, 9, 0, 3, logNumber + 1, 4, 0].map(varint),
  ]
  return Buffer.concat(fields)
}

function batch(sequence: bigint, key: string, value: Uint8Array): Buffer {
  const head = Buffer.alloc(13)
  head.writeBigUInt64LE(sequence)
  head.writeUInt32LE(1, 8)
  head.writeUInt8(1, 12) // The record type: 1 is a put.
  return Buffer.concat([head, encodeLengthPrefixed(Buffer.from(key, 'latin1')), encodeLengthPrefixed(value)])
}

/** Prefixes bytes with their length as a varint, as in LevelDB and protocol buffers. */
export const encodeLengthPrefixed = (bytes: Uint8Array): Buffer => Buffer.concat([varint(bytes.length), bytes])

function varint(value: number): Buffer {
  const bytes: number[] = []
  let remainder = value
  for (; remainder >= 0x80; remainder = Math.floor(remainder / 0x80)) bytes.push((remainder % 0x80) | 0x80)
  return Buffer.from([...bytes, remainder])
}

/** Cuts records into fragments that do not cross blocks. */
function logFile(records: readonly Buffer[]): Buffer {
  const pieces: Buffer[] = []
  let offset = 0
  const add = (piece: Buffer) => {
    pieces.push(piece)
    offset += piece.length
  }
  for (const record of records) {
    for (let from = 0, isWhole = false; !isWhole; ) {
      const bytesLeft = logBlockBytes - (offset % logBlockBytes)
      if (bytesLeft < logHeaderBytes) {
        add(Buffer.alloc(bytesLeft))
        continue
      }
      const to = Math.min(record.length, from + bytesLeft - logHeaderBytes)
      const isFirst = from === 0
      isWhole = to === record.length
      add(fragment(isFirst ? (isWhole ? full : first) : isWhole ? last : middle, record.subarray(from, to)))
      from = to
    }
  }
  return Buffer.concat(pieces)
}

function fragment(type: number, data: Buffer): Buffer {
  const typeAndData = Buffer.concat([Buffer.from([type]), data])
  const head = Buffer.alloc(6)
  head.writeUInt32LE(maskedCrc32c(typeAndData))
  head.writeUInt16LE(data.length, 4)
  return Buffer.concat([head, typeAndData])
}
