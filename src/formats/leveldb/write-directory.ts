// Writes a LevelDB directory with all values in one write-ahead log.
// Sources: google/leveldb doc/log_format.md, db/version_edit.cc, db/write_batch.cc.
import { maskedCrc32c } from './crc32c.ts'
import { logBlockBytes, logFragmentTypes, logHeaderBytes } from './log-file.ts'
import { levelDbComparatorName } from './manifest.ts'

const { full, first, middle, last } = logFragmentTypes

const manifestNumber = 2
const logNumber = 3

/** Returns the files of a LevelDB with these values. Keys have one character per byte. */
export function buildLevelDbFiles(valuesByKey: ReadonlyMap<string, Uint8Array>): ReadonlyMap<string, Buffer> {
  const manifestFileName = `MANIFEST-${String(manifestNumber).padStart(6, '0')}`
  const encodedWriteBatches = [...valuesByKey].map(([key, value], index) => batch(BigInt(index + 1), key, value))
  return new Map([
    ['CURRENT', Buffer.from(`${manifestFileName}\n`)],
    [manifestFileName, logFile([versionEdit()])],
    [`${String(logNumber).padStart(6, '0')}.log`, logFile(encodedWriteBatches)],
  ])
}

/**
 * Builds the only record of the manifest. Its tags are: comparator 1, log number 2, next file 3, last sequence 4,
 * previous log 9.
 */
function versionEdit(): Buffer {
  const encodedEditFields = [
    varint(1),
    encodeLengthPrefixed(Buffer.from(levelDbComparatorName)),
    ...[2, logNumber, 9, 0, 3, logNumber + 1, 4, 0].map(varint),
  ]
  return Buffer.concat(encodedEditFields)
}

function batch(sequenceNumber: bigint, keyText: string, valueBytes: Uint8Array): Buffer {
  const header = Buffer.alloc(13)
  header.writeBigUInt64LE(sequenceNumber)
  header.writeUInt32LE(1, 8)
  header.writeUInt8(1, 12) // The record type: 1 is a put.
  return Buffer.concat([header, encodeLengthPrefixed(Buffer.from(keyText, 'latin1')), encodeLengthPrefixed(valueBytes)])
}

/** Prefixes bytes with their length as a varint, as in LevelDB and protocol buffers. */
export const encodeLengthPrefixed = (bytes: Uint8Array): Buffer => Buffer.concat([varint(bytes.length), bytes])

function varint(integerToEncode: number): Buffer {
  const varintBytes: number[] = []
  let bitsLeft = integerToEncode
  for (; bitsLeft >= 0x80; bitsLeft = Math.floor(bitsLeft / 0x80)) varintBytes.push((bitsLeft % 0x80) | 0x80)
  return Buffer.from([...varintBytes, bitsLeft])
}

/** Cuts records into fragments that do not cross blocks. */
function logFile(records: readonly Buffer[]): Buffer {
  const fragmentsAndPadding: Buffer[] = []
  let fileOffset = 0
  const appendPiece = (fragmentOrPadding: Buffer) => {
    fragmentsAndPadding.push(fragmentOrPadding)
    fileOffset += fragmentOrPadding.length
  }
  for (const record of records) {
    for (let start = 0, isLast = false; !isLast;) {
      const blockBytesLeft = logBlockBytes - (fileOffset % logBlockBytes)
      if (blockBytesLeft < logHeaderBytes) {
        appendPiece(Buffer.alloc(blockBytesLeft))
        continue
      }
      const end = Math.min(record.length, start + blockBytesLeft - logHeaderBytes)
      const isFirst = start === 0
      isLast = end === record.length
      appendPiece(fragment(isFirst ? (isLast ? full : first) : isLast ? last : middle, record.subarray(start, end)))
      start = end
    }
  }
  return Buffer.concat(fragmentsAndPadding)
}

function fragment(fragmentType: number, fragmentPayload: Buffer): Buffer {
  const typeAndData = Buffer.concat([Buffer.from([fragmentType]), fragmentPayload])
  const checksumAndLength = Buffer.alloc(6)
  checksumAndLength.writeUInt32LE(maskedCrc32c(typeAndData))
  checksumAndLength.writeUInt16LE(fragmentPayload.length, 4)
  return Buffer.concat([checksumAndLength, typeAndData])
}
