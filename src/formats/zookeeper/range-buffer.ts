// Buffers the znodes of one range of paths, in their serialized snapshot form.

import { znodeKeyToPath } from './print-tree.ts'
import { SnapshotZnode } from './snapshot-znode.ts'
import type { Znode } from './tree.ts'
import { type AclTable, snapshotZnodeToZnode } from './unchanged-znodes.ts'

const BLOCK_BYTES = 1024 * 1024
/** The number of children is stored before a znode's bytes. */
const CHILDREN_BYTES = 4

export class ZnodeRangeBuffer {
  /** These blocks are reused for the next range. */
  readonly #blocks: Buffer[] = []
  readonly #large: Buffer[] = []
  /**
   * The position of each znode: its block's number times BLOCK_BYTES, plus its offset. A negative value refers to an
   * entry of #large.
   */
  #places: number[] = []
  #block = 0
  #at = 0
  #inByteOrder = true
  #acls: AclTable = new Map()

  clear(): void {
    this.#places = []
    this.#large.length = 0
    this.#block = 0
    this.#at = 0
    this.#inByteOrder = true
  }

  keep(found: SnapshotZnode, children: number, acls: AclTable): void {
    this.#acls = acls
    // Byte order is guaranteed to match text order only for ASCII paths.
    if (this.#inByteOrder && !found.path.isAscii) this.#inByteOrder = false
    const size = CHILDREN_BYTES + found.size
    if (size > BLOCK_BYTES) {
      const alone = Buffer.allocUnsafeSlow(size)
      alone.writeUInt32BE(children)
      found.copyTo(alone, CHILDREN_BYTES)
      this.#places.push(-this.#large.push(alone))
      return
    }
    if (this.#at + size > BLOCK_BYTES) {
      this.#block++
      this.#at = 0
    }
    const block = this.#blocks[this.#block] ?? Buffer.allocUnsafeSlow(BLOCK_BYTES)
    this.#blocks[this.#block] = block
    block.writeUInt32BE(children, this.#at)
    found.copyTo(block, this.#at + CHILDREN_BYTES)
    this.#places.push(this.#block * BLOCK_BYTES + this.#at)
    this.#at += size
  }

  /** Yields the znodes sorted by path. */
  *sorted(): Generator<{ path: string; znode: Znode }> {
    for (const place of this.#inByteOrder ? this.#byBytes() : this.#byText()) {
      const found = this.#found(place)
      const children = this.#bufferOf(place).readUInt32BE(startOf(place))
      yield { path: znodeKeyToPath(found.key), znode: snapshotZnodeToZnode(found, children, this.#acls) }
    }
  }

  #byBytes(): readonly number[] {
    return this.#places.sort((a, b) => {
      const one = this.#bufferOf(a)
      const other = this.#bufferOf(b)
      const oneAt = startOf(a) + CHILDREN_BYTES
      const otherAt = startOf(b) + CHILDREN_BYTES
      const oneEnd = oneAt + 4 + one.readInt32BE(oneAt)
      const otherEnd = otherAt + 4 + other.readInt32BE(otherAt)
      return one.compare(other, otherAt + 4, otherEnd, oneAt + 4, oneEnd)
    })
  }

  /** Sorts by the displayed text, which is needed if any path is not ASCII. */
  #byText(): readonly number[] {
    const named = this.#places.map(place => ({ place, path: znodeKeyToPath(this.#found(place).key) }))
    return named.sort((a, b) => (a.path < b.path ? -1 : 1)).map(({ place }) => place)
  }

  #found(place: number): SnapshotZnode {
    return SnapshotZnode.at(this.#bufferOf(place), startOf(place) + CHILDREN_BYTES)
  }

  #bufferOf(place: number): Buffer {
    const buffer = place < 0 ? this.#large[-place - 1] : this.#blocks[Math.floor(place / BLOCK_BYTES)]
    if (!buffer) throw new RangeError(`nothing is held at ${place}`)
    return buffer
  }
}

const startOf = (place: number): number => (place < 0 ? 0 : place % BLOCK_BYTES)
