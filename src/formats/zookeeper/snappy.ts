// Reads snappy-java's streams, which ZooKeeper uses for .snappy snapshots since 3.6.
// A 16-byte header, then blocks after their length (xerial/snappy-java SnappyOutputStream).

import { decodeSnappy, SnappyDamageError } from '../snappy.ts'
import { BufferedStreamReader } from './byte-window.ts'
import { DamagedFileError } from './damage.ts'

const MAGIC = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00])
const HEADER_BYTES = 16
/** An upper limit for a block's size. snappy-java's default is 32 KiB. */
const LARGEST_BLOCK = 64 * 1024 * 1024

/** Decompresses a snappy-java stream. Throws `DamagedFileError` with the offset in the compressed file. */
export async function* decompressSnappyStream(compressedChunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = new BufferedStreamReader(compressedChunks)
  try {
    if (!(await reader.fill(HEADER_BYTES)) || !reader.bytes.subarray(reader.offset, reader.offset + 8).equals(MAGIC)) {
      throw new DamagedFileError(0, 'the header of a snappy-java stream', reader.bytes.subarray(0, 8).toString('hex'))
    }
    reader.take(HEADER_BYTES)
    while (await reader.fill(4)) {
      const blockLength = reader.bytes.readInt32BE(reader.offset)
      const blockOffset = reader.position
      if (blockLength <= 0 || blockLength > LARGEST_BLOCK)
        throw new DamagedFileError(blockOffset, 'the length of a block', String(blockLength))
      if (!(await reader.fill(4 + blockLength)))
        throw new DamagedFileError(blockOffset, `a block of ${blockLength} bytes`, 'the end of the file')
      yield unsnappyBlock(reader.bytes.subarray(reader.offset + 4, reader.offset + 4 + blockLength), blockOffset)
      reader.take(4 + blockLength)
    }
    if (reader.available > 0)
      throw new DamagedFileError(reader.position, 'the length of a block', 'the end of the file')
  } finally {
    await reader.close()
  }
}

function unsnappyBlock(compressedBlock: Buffer, fileOffset: number): Uint8Array {
  try {
    return decodeSnappy(compressedBlock, LARGEST_BLOCK)
  } catch (error) {
    if (!(error instanceof SnappyDamageError)) throw error
    throw new DamagedFileError(fileOffset, 'a block of raw Snappy', error.message)
  }
}
