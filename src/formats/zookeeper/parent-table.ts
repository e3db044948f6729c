// The znodes that have or had children, with counts of those. Half of a tree may be parents, so they are not objects.
import { readInt32BE } from './big-endian.ts'
import { findLastSlash } from './byte-range.ts'
import type { ByteString } from './jute.ts'
import { hashPath } from './path-hash.ts'

/** The numbers that each parent has. */
const fields = {
  start: 0,
  end: 1,
  hash: 2,
  parent: 3,
  /** Without ephemeral znodes and entries of queues. */
  children: 4,
  expiringChildren: 5,
  ephemeralsEver: 6,
  /** What the names of all its children take in an answer. */
  entryBytes: 7,
} as const
const rowLength = 8

type Count = 'children' | 'expiringChildren' | 'ephemeralsEver' | 'entryBytes'

/** In an answer, each name follows its length. */
export const countChildEntryBytes = (nameBytes: number): number => 4 + nameBytes

/** The root has the index 0 and the path ''. Each other parent has a higher index than its own parent. */
export class ParentTable {
  size = 0
  #rows = new Int32Array(256 * rowLength)
  #paths = Buffer.alloc(4096)
  #pathBytes = 0
  /** Open addressing, at most half full. A slot has an index plus 1, or 0 if it is free. */
  #slots = new Int32Array(512)

  constructor() {
    this.#append(this.#paths, 0, 0, -1)
  }

  /** Returns -1 if there is none. */
  find(path: ByteString): number {
    return this.#find(Buffer.from(path, 'latin1'), 0, path.length)
  }

  /** Returns its index. Adds its missing ancestors too. */
  findOrAdd(bytes: Uint8Array, start: number, end: number): number {
    let known = end
    let index = this.#find(bytes, start, known)
    while (index < 0) {
      known = Math.max(start, findLastSlash(bytes, start, known))
      index = this.#find(bytes, start, known)
    }
    for (let at = known + 1; at <= end; at++)
      if (at === end || bytes[at] === slash) index = this.#append(bytes, start, at, index)
    return index
  }

  getPath(index: number): ByteString {
    return this.#paths.toString('latin1', this.#get(index, fields.start), this.#get(index, fields.end))
  }

  /** Returns -1 for the root. */
  getParent(index: number): number {
    return this.#get(index, fields.parent)
  }

  isQueueEntry(index: number): boolean {
    return endsInSequenceNumber(this.#paths, this.#get(index, fields.start), this.#get(index, fields.end))
  }

  count(index: number, name: Count): number {
    return this.#get(index, fields[name])
  }

  /** Two paths with one hash must not make a count negative. */
  addChildren(index: number, change: number, expire: boolean): void {
    this.#add(index, fields.children, change)
    if (expire) this.#add(index, fields.expiringChildren, change)
  }

  /** `change` is 1 for a child that is new, and -1 for one that is gone. */
  countChildName(index: number, nameBytes: number, change: 1 | -1): void {
    this.#add(index, fields.entryBytes, change * countChildEntryBytes(nameBytes))
  }

  noteEphemeral(index: number): void {
    this.#rows[index * rowLength + fields.ephemeralsEver] = 1
  }

  #get(index: number, field: number): number {
    return this.#rows[index * rowLength + field] ?? 0
  }

  #add(index: number, field: number, change: number): void {
    this.#rows[index * rowLength + field] = Math.max(0, this.#get(index, field) + change)
  }

  /** Of two paths with one hash, hardly any have the same length and end too. To compare all bytes is slow. */
  #endsLike(index: number, bytes: Uint8Array, start: number, end: number): boolean {
    const ownEnd = this.#get(index, fields.end)
    if (ownEnd - this.#get(index, fields.start) !== end - start) return false
    return end - start < 4 || readInt32BE(this.#paths, ownEnd - 4) === readInt32BE(bytes, end - 4)
  }

  #find(bytes: Uint8Array, start: number, end: number): number {
    const hash = hashPath(bytes, start, end) | 0
    const mask = this.#slots.length - 1
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const index = (this.#slots[slot] ?? 0) - 1
      if (index < 0) return -1
      if (this.#get(index, fields.hash) === hash && this.#endsLike(index, bytes, start, end)) return index
    }
  }

  #append(bytes: Uint8Array, start: number, end: number, parent: number): number {
    this.#makeRoom(end - start)
    const index = this.size++
    const row = index * rowLength
    this.#rows[row + fields.start] = this.#pathBytes
    const paths = this.#paths
    const shift = this.#pathBytes - start
    for (let at = start; at < end; at++) paths[shift + at] = bytes[at] ?? 0
    this.#pathBytes += end - start
    this.#rows[row + fields.end] = this.#pathBytes
    this.#rows[row + fields.hash] = hashPath(bytes, start, end)
    this.#rows[row + fields.parent] = parent
    this.#place(index)
    return index
  }

  #place(index: number): void {
    const mask = this.#slots.length - 1
    let slot = this.#get(index, fields.hash) & mask
    while (this.#slots[slot] !== 0) slot = (slot + 1) & mask
    this.#slots[slot] = index + 1
  }

  #makeRoom(pathBytes: number): void {
    if (this.#pathBytes + pathBytes > this.#paths.length)
      this.#paths = Buffer.concat([this.#paths], 2 * (this.#pathBytes + pathBytes))
    if (this.size * rowLength < this.#rows.length) return

    const rows = new Int32Array(2 * this.#rows.length)
    rows.set(this.#rows)
    this.#rows = rows
    this.#slots = new Int32Array(2 * this.#slots.length)
    for (let index = 0; index < this.size; index++) this.#place(index)
  }
}

const [slash, zero, nine] = [0x2f, 0x30, 0x39]
const sequenceDigits = 10

/** True if a path ends as ZooKeeper numbers sequential znodes. From a billion on, that could as well be a time. */
export function endsInSequenceNumber(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start <= sequenceDigits || bytes[end - sequenceDigits] !== zero) return false
  for (let at = end - sequenceDigits + 1; at < end; at++) {
    const byte = bytes[at] ?? 0
    if (byte < zero || byte > nine) return false
  }
  return true
}

/** True for an entry of a queue, and for all below it. */
export const isInQueue = (path: string): boolean => /0\d{9}(\/|$)/.test(path)
