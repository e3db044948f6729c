// The paths that a walk has yet to read. A stack stays short, because one subtree is finished before the next is
// started. Names of children stay in the server's answer until their turn, since a znode may have a million.

import type { ByteString, JuteReader } from '../../../formats/zookeeper/jute.ts'
import { ZookeeperProtocolError } from '../session/frames.ts'

interface ChildList {
  readonly parentPathPrefix: ByteString
  readonly bytes: Buffer
  /** Where each name's length field begins, and where the last name ends. */
  readonly offsets: Uint32Array
  remainingCount: number
}

const lengthBytes = 4

export class PathStack {
  readonly #entries: (ByteString | ChildList)[]
  readonly #isChildWanted: ((path: ByteString) => boolean) | undefined

  /** `isChildWanted` filters children, but not the paths that are given or pushed. */
  constructor(initialPaths: readonly ByteString[], isChildWanted: ((path: ByteString) => boolean) | undefined) {
    this.#entries = [...initialPaths]
    this.#isChildWanted = isChildWanted
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0
  }

  push(path: ByteString): void {
    this.#entries.push(path)
  }

  /** Reads a vector of names from `reader`. */
  pushChildren(parent: ByteString, reader: JuteReader): void {
    const count = reader.int()
    if (count <= 0) return
    if (count > reader.left) throw new ZookeeperProtocolError(`${count} children of ${parent} in ${reader.left} bytes`)
    const namesStartOffset = reader.pos
    const offsets = new Uint32Array(count + 1)
    for (let nameIndex = 1; nameIndex <= count; nameIndex++) offsets[nameIndex] = reader.text().end - namesStartOffset
    const bytes = Buffer.from(reader.bytes.subarray(namesStartOffset, reader.pos))
    this.#entries.push({ parentPathPrefix: parent === '/' ? '/' : `${parent}/`, bytes, offsets, remainingCount: count })
  }

  pop(): ByteString | undefined {
    for (;;) {
      const top = this.#entries.pop()
      if (typeof top !== 'object') return top
      const index = --top.remainingCount
      if (index > 0) this.#entries.push(top)
      const childName = top.bytes.toString('latin1', (top.offsets[index] ?? 0) + lengthBytes, top.offsets[index + 1])
      const childPath = `${top.parentPathPrefix}${childName}`
      if (this.#isChildWanted?.(childPath) ?? true) return childPath
    }
  }
}
