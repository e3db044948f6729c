// Reads big-endian numbers. Buffer's own methods are slower.

const eight = new DataView(new ArrayBuffer(8))

export const readInt32BE = (bytes: Uint8Array, pos: number): number =>
  ((bytes[pos] ?? 0) << 24) | ((bytes[pos + 1] ?? 0) << 16) | ((bytes[pos + 2] ?? 0) << 8) | (bytes[pos + 3] ?? 0)

export const readUint32BE = (bytes: Uint8Array, offset: number): number => readInt32BE(bytes, offset) >>> 0

export function readUint64BE(bytes: Uint8Array, offset: number): bigint {
  eight.setInt32(0, readInt32BE(bytes, offset))
  eight.setInt32(4, readInt32BE(bytes, offset + 4))
  return eight.getBigUint64(0)
}

export function readInt64BE(bytes: Uint8Array, offset: number): bigint {
  eight.setInt32(0, readInt32BE(bytes, offset))
  eight.setInt32(4, readInt32BE(bytes, offset + 4))
  return eight.getBigInt64(0)
}

/** Reads a long that is known to fit into a number, such as a time in ms. */
export const readInt64AsNumber = (bytes: Uint8Array, offset: number): number =>
  readInt32BE(bytes, offset) * 0x1_0000_0000 + readUint32BE(bytes, offset + 4)
