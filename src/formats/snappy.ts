// Decompresses a raw Snappy block (google/snappy format_description.txt).

/** Thrown for a damaged block. `offset` refers to the compressed bytes. */
export class SnappyDamageError extends Error {
  readonly offset: number

  constructor(offset: number, problem: string) {
    super(`Snappy block damaged at byte ${offset}: ${problem}`)
    this.name = 'SnappyDamageError'
    this.offset = offset
  }
}

/** The length above which a literal is copied with `set`, which is then faster than a loop. */
const manyBytes = 32

/**
 * Decompresses a block. Its size is checked against `limit` before memory is allocated.
 * @throws SnappyDamageError if the block is truncated, points outside itself, or has a different size than it claims
 */
export function decodeSnappy(block: Uint8Array, limit: number): Uint8Array {
  const { size, start } = claimedSize(block)
  if (size > limit) throw new SnappyDamageError(0, `it claims to hold ${size} bytes, more than the ${limit} allowed`)

  const output = new Uint8Array(size)
  let written = 0
  let at = start

  const claim = (length: number): number => {
    if (written + length > size) throw new SnappyDamageError(at, `it holds more than the ${size} bytes it claims`)
    return written + length
  }

  while (at < block.length) {
    const tag = byteAt(block, at)
    const kind = tag & 3
    if (kind === 0) {
      const long = Math.max(0, (tag >> 2) - 59)
      const length = (long === 0 ? tag >> 2 : littleEndian(block, at + 1, long)) + 1
      const from = at + 1 + long
      if (from + length > block.length)
        throw new SnappyDamageError(at, `a literal of ${length} bytes runs past the end`)
      const end = claim(length)
      at = from + length
      if (length > manyBytes) output.set(block.subarray(from, at), written)
      else for (let next = 0; next < length; next++) output[written + next] = block[from + next] ?? 0
      written = end
    } else {
      const wide = kind === 1 ? 1 : kind === 2 ? 2 : 4
      const length = kind === 1 ? ((tag >> 2) & 7) + 4 : (tag >> 2) + 1
      const back = littleEndian(block, at + 1, wide) + (kind === 1 ? (tag >> 5) * 256 : 0)
      if (back === 0 || back > written)
        throw new SnappyDamageError(at, `a copy reaches ${back} bytes back from ${written}`)
      const end = claim(length)
      // Byte by byte: a copy may overlap what it writes, which is how Snappy repeats a pattern.
      for (; written < end; written++) output[written] = output[written - back] ?? 0
      at += 1 + wide
    }
  }

  if (written !== size) throw new SnappyDamageError(at, `it holds ${written} bytes and claims ${size}`)
  return output
}

function claimedSize(block: Uint8Array): { size: number; start: number } {
  let size = 0
  for (let at = 0; at < 5; at++) {
    const byte = byteAt(block, at)
    size += (byte & 0x7f) * 2 ** (7 * at)
    if (byte < 0x80) return { size, start: at + 1 }
  }
  throw new SnappyDamageError(0, 'its size field does not end')
}

function littleEndian(bytes: Uint8Array, at: number, width: number): number {
  let value = 0
  for (let i = width - 1; i >= 0; i--) value = value * 256 + byteAt(bytes, at + i)
  return value
}

function byteAt(bytes: Uint8Array, at: number): number {
  const byte = bytes[at]
  if (byte === undefined) throw new SnappyDamageError(at, 'it ends too early')
  return byte
}
