// Hashes paths for tables in memory.

import { readInt32BE } from './big-endian.ts'

/** Returns an unsigned 32-bit hash. Different paths may have the same hash. */
export function hashPath(bytes: Uint8Array, start: number, end: number): number {
  let hash = end - start
  let at = start
  for (; at + 4 <= end; at += 4) hash = mixed(hash, readInt32BE(bytes, at))
  let rest = 0
  for (; at < end; at++) rest = (rest << 8) | (bytes[at] ?? 0)
  return finished(mixed(hash, rest))
}

const mixed = (hash: number, four: number): number => {
  const sum = Math.imul(hash ^ four, 0x9e3779b1)
  return sum ^ (sum >>> 15)
}

/** The last steps of murmur3: every bit of the path affects the lowest bits, which tables use. */
const finished = (hash: number): number => {
  const once = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35)
  return (twice ^ (twice >>> 16)) >>> 0
}
