// CRC-32C (Castagnoli), masked as LevelDB stores it (google/leveldb util/crc32c.h).

const polynomial = 0x82f63b78

const table = Uint32Array.from({ length: 256 }, (_, byteValue) => {
  let remainder = byteValue
  for (let bit = 0; bit < 8; bit++) remainder = remainder & 1 ? (remainder >>> 1) ^ polynomial : remainder >>> 1
  return remainder >>> 0
})

function crc32c(bytes: Uint8Array): number {
  let crc = 0xffffffff
  for (let pos = 0; pos < bytes.length; pos++) crc = (table[(crc ^ (bytes[pos] ?? 0)) & 0xff] ?? 0) ^ (crc >>> 8)
  return (crc ^ 0xffffffff) >>> 0
}

/** Returns the CRC-32C with LevelDB's mask, which keeps checksums strong for data that contains checksums itself. */
export function maskedCrc32c(bytes: Uint8Array): number {
  const unmaskedCrc = crc32c(bytes)
  return (((unmaskedCrc >>> 15) | (unmaskedCrc << 17)) + 0xa282ead8) >>> 0
}
