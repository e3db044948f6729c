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
  parentOf(znode: SnapshotZnode, snapshotIndex: number): number | undefined {
    const { bytes, pathStart, pathEnd } = znode
    if (pathStart === pathEnd) {
      if (this.#places.length > 0) throw new DamagedFileError(0, 'one root', 'a second one')
      this.#remember(0, snapshotIndex)
      return undefined
    }
    if (this.#places.length === 0) throw new DamagedFileError(0, 'the root as the first znode', znode.key)
    const parentLength = Math.max(findLastSlash(bytes, pathStart, pathEnd) - pathStart, 0)
    while ((this.#lengths.at(-1) ?? 0) > parentLength) {
      this.#lengths.pop()
      this.#places.pop()
    }
    if (this.#lengths.at(-1) !== parentLength || !this.#begins(bytes, pathStart, parentLength)) {
      this.depthFirst = false
      return undefined
    }
    const parentIndex = this.#places.at(-1)
    const pathLength = pathEnd - pathStart
    if (pathLength > this.#path.length) this.#path = Buffer.concat([this.#path], 2 * pathLength)
    bytes.copy(this.#path, parentLength, pathStart + parentLength, pathEnd)
    this.#remember(pathLength, snapshotIndex)
    return parentIndex
  }

  #remember(pathLength: number, snapshotIndex: number): void {
    this.#lengths.push(pathLength)
    this.#places.push(snapshotIndex)
  }

  /** Whether the last path and this one start with the same `length` bytes. */
  #begins(bytes: Buffer, pathStart: number, length: number): boolean {
    for (let index = length - 1; index >= 0; index--) if (this.#path[index] !== bytes[pathStart + index]) return false
    return true
  }
}
