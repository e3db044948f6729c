// Finds the parent of each znode in a snapshot.
// Servers write depth first, so only a znode's ancestors have to be remembered.

import { findLastSlash } from './byte-range.ts'
import { DamagedFileError } from './damage.ts'
import type { SnapshotZnode } from './snapshot-znode.ts'

export class AncestorTracker {
  /** The path of the last znode, which contains those of its ancestors. */
  #path = Buffer.alloc(1024)
  /** The path lengths and snapshot indexes of the znode and its ancestors, starting at the root. */
  readonly #lengths: number[] = []
  readonly #places: number[] = []
  /** False once a parent was not among the ancestors. */
  depthFirst = true

  /** Returns the parent's snapshot index. Undefined for the root, or if the order does not reveal it. */
  parentOf(znode: SnapshotZnode, position: number): number | undefined {
    const { bytes, pathStart, pathEnd } = znode
    if (pathStart === pathEnd) {
      if (this.#places.length > 0) throw new DamagedFileError(0, 'one root', 'a second one')
      this.#remember(0, position)
      return undefined
    }
    if (this.#places.length === 0) throw new DamagedFileError(0, 'the root as the first znode', znode.key)
    const length = Math.max(findLastSlash(bytes, pathStart, pathEnd) - pathStart, 0)
    while ((this.#lengths.at(-1) ?? 0) > length) {
      this.#lengths.pop()
      this.#places.pop()
    }
    if (this.#lengths.at(-1) !== length || !this.#begins(bytes, pathStart, length)) {
      this.depthFirst = false
      return undefined
    }
    const parent = this.#places.at(-1)
    const size = pathEnd - pathStart
    if (size > this.#path.length) this.#path = Buffer.concat([this.#path], 2 * size)
    bytes.copy(this.#path, length, pathStart + length, pathEnd)
    this.#remember(size, position)
    return parent
  }

  #remember(length: number, position: number): void {
    this.#lengths.push(length)
    this.#places.push(position)
  }

  /** Whether the last path and this one start with the same `length` bytes. */
  #begins(bytes: Buffer, start: number, length: number): boolean {
    for (let index = length - 1; index >= 0; index--) if (this.#path[index] !== bytes[start + index]) return false
    return true
  }
}
