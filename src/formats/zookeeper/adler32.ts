// Computes Adler-32 (RFC 1950), the checksum of ZooKeeper's snapshots and logs.

const MODULUS = 65_521
/**
 * Four bytes are summed at a time, two in each 32-bit number. After 20 such steps the sums of sums
 * reach at most 255 * (1 + 2 + … + 20) = 53,550, which still fits into 16 bits each.
 */
const BYTES_AT_ONCE = 80

/**
 * Computes the checksum of a byte range. `priorChecksum` is 1 at the start of a file or record.
 */
export const adler32 = (bytes: Uint8Array, startOffset = 0, endOffset = bytes.length, priorChecksum = 1): number =>
  adler32FromView(new DataView(bytes.buffer, bytes.byteOffset, bytes.length), startOffset, endOffset, priorChecksum)

/** Like `adler32`, but takes an existing DataView. Not creating one matters with millions of small records. */
export function adler32FromView(dataView: DataView, startOffset: number, endOffset: number, priorChecksum = 1): number {
  let lowSum = priorChecksum & 0xffff
  let highSum = priorChecksum >>> 16
  let offset = startOffset
  for (const lastBlockStart = endOffset - BYTES_AT_ONCE; offset <= lastBlockStart;) {
    let evenByteSums = 0 // Sums of bytes 0 and 2 of each group of four.
    let oddSum = 0 // Sums of bytes 1 and 3.
    let evenRunningSums = 0 // Running sums of those sums, which give how often the high sum contains each byte.
    let oddTotal = 0
    for (const blockEnd = offset + BYTES_AT_ONCE; offset < blockEnd; offset += 4) {
      const fourBytesAsInt32 = dataView.getInt32(offset, true)
      evenByteSums += fourBytesAsInt32 & 0x00ff00ff
      oddSum += (fourBytesAsInt32 >>> 8) & 0x00ff00ff
      evenRunningSums = (evenRunningSums + evenByteSums) | 0
      oddTotal = (oddTotal + oddSum) | 0
    }
    const weightedSum = (evenRunningSums & 0xffff) + (evenRunningSums >>> 16) + (oddTotal & 0xffff) + (oddTotal >>> 16)
    // `weightedSum` weights each byte like the first of its group of four, so the other three are counted one, two and three
    // times too often.
    const highSumOvercount = (oddSum & 0xffff) + 2 * (evenByteSums >>> 16) + 3 * (oddSum >>> 16)
    highSum = (highSum + BYTES_AT_ONCE * lowSum + 4 * weightedSum - highSumOvercount) % MODULUS
    lowSum = (lowSum + (evenByteSums & 0xffff) + (evenByteSums >>> 16) + (oddSum & 0xffff) + (oddSum >>> 16)) % MODULUS
  }
  for (; offset < endOffset; offset++) {
    lowSum += dataView.getUint8(offset)
    highSum += lowSum
  }
  return (((highSum % MODULUS) << 16) | (lowSum % MODULUS)) >>> 0
}
