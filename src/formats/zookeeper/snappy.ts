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
export async function* decompressSnappyStream(compressed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const window = new BufferedStreamReader(compressed)
  try {
    if (!(await window.fill(HEADER_BYTES)) || !window.bytes.subarray(window.offset, window.offset + 8).equals(MAGIC)) {
      throw new DamagedFileError(0, 'the header of a snappy-java stream', window.bytes.subarray(0, 8).toString('hex'))
    }
    window.take(HEADER_BYTES)
    while (await window.fill(4)) {
      const length = window.bytes.readInt32BE(window.offset)
      const start = window.position
      if (length <= 0 || length > LARGEST_BLOCK)
        throw new DamagedFileError(start, 'the length of a block', String(length))
      if (!(await window.fill(4 + length)))
        throw new DamagedFileError(start, `a block of ${length} bytes`, 'the end of the file')
      yield unsnappyBlock(window.bytes.subarray(window.offset + 4, window.offset + 4 + length), start)
      window.take(4 + length)
    }
    if (window.available > 0)
      throw new DamagedFileError(window.position, 'the length of a block', 'the end of the file')
  } finally {
    await window.close()
  }
}

function unsnappyBlock(block: Buffer, offset: number): Uint8Array {
  try {
    return decodeSnappy(block, LARGEST_BLOCK)
  } catch (error) {
    if (!(error instanceof SnappyDamageError)) throw error
    throw new DamagedFileError(offset, 'a block of raw Snappy', error.message)
  }
}
