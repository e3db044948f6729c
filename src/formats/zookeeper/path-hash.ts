// Hashes paths for tables in memory.

import { readInt32BE } from './big-endian.ts'

/** Returns an unsigned 32-bit hash. Different paths may have the same hash. */
export function hashPath(pathBytes: Uint8Array, startOffset: number, endOffset: number): number {
  let hash = endOffset - startOffset
  let offset = startOffset
  for (; offset + 4 <= endOffset; offset += 4) hash = mixed(hash, readInt32BE(pathBytes, offset))
  let tailWord = 0
  for (; offset < endOffset; offset++) tailWord = (tailWord << 8) | (pathBytes[offset] ?? 0)
  return finished(mixed(hash, tailWord))
}

const mixed = (hash: number, inputWord: number): number => {
  const product = Math.imul(hash ^ inputWord, 0x9e3779b1)
  return product ^ (product >>> 15)
}

/** The last steps of murmur3: every bit of the path affects the lowest bits, which tables use. */
const finished = (hash: number): number => {
  const firstMix = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  const secondMix = Math.imul(firstMix ^ (firstMix >>> 13), 0xc2b2ae35)
  return (secondMix ^ (secondMix >>> 16)) >>> 0
}
