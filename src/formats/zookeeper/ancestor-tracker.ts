// Finds the parent of each znode in a snapshot.
// Servers write depth first, so only a znode's ancestors have to be remembered.

import { findLastSlash } from './byte-range.ts'
import { DamagedFileError } from './damage.ts'
import type { SnapshotZnode } from './snapshot-znode.ts'

export class AncestorTracker {
  /** The path of the last znode, which contains those of its ancestors. */
  #path = Buffer.alloc(1024)
  /** The path lengths and snapshot indexes of the znode and its ancestors, starting at the root. */
  readonly #pathLengths: number[] = []
  readonly #snapshotIndexes: number[] = []
  /** False once a parent was not among the ancestors. */
  isDepthFirst = true

  /** Returns the parent's snapshot index. Undefined for the root, or if the order does not reveal it. */
  parentOf(znode: SnapshotZnode, znodeSnapshotIndex: number): number | undefined {
    const { bytes, pathStart, pathEnd } = znode
    if (pathStart === pathEnd) {
      if (this.#snapshotIndexes.length > 0) throw new DamagedFileError(0, 'one root', 'a second one')
      this.#remember(0, znodeSnapshotIndex)
      return undefined
    }
    if (this.#snapshotIndexes.length === 0) throw new DamagedFileError(0, 'the root as the first znode', znode.key)
    const parentPathLength = Math.max(findLastSlash(bytes, pathStart, pathEnd) - pathStart, 0)
    while ((this.#pathLengths.at(-1) ?? 0) > parentPathLength) {
      this.#pathLengths.pop()
      this.#snapshotIndexes.pop()
    }
    if (this.#pathLengths.at(-1) !== parentPathLength || !this.#begins(bytes, pathStart, parentPathLength)) {
      this.isDepthFirst = false
      return undefined
    }
    const parentSnapshotIndex = this.#snapshotIndexes.at(-1)
    const pathLength = pathEnd - pathStart
    if (pathLength > this.#path.length) this.#path = Buffer.concat([this.#path], 2 * pathLength)
    bytes.copy(this.#path, parentPathLength, pathStart + parentPathLength, pathEnd)
    this.#remember(pathLength, znodeSnapshotIndex)
    return parentSnapshotIndex
  }

  #remember(pathLength: number, snapshotIndex: number): void {
    this.#pathLengths.push(pathLength)
    this.#snapshotIndexes.push(snapshotIndex)
  }

  /** Whether the last path and this one start with the same `length` bytes. */
  #begins(bytes: Buffer, pathStart: number, length: number): boolean {
    for (let index = length - 1; index >= 0; index--) if (this.#path[index] !== bytes[pathStart + index]) return false
    return true
  }
}
