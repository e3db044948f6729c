// Bytes that are appended, and read at any position. Those beyond a limit wait in a `SpillFile`.
import { freeNow, type SpilledBytes, SpillFile } from './spill-file.ts'

const cachedBlockCount = 4

export class SpillBuffer {
  readonly #blockBytes: number
  readonly #maxHeldBytes: number
  readonly #file = new SpillFile()
  /** The last one is in memory, and may have room. */
  readonly #blocks: (Buffer | SpilledBytes)[] = []
  readonly #cachedBlockByIndex = new Map<number, Buffer>()
  #length = 0
  #heldBytes = 0
  /** True if a reader may have a view of it. If not, it is used again once it is in the file. */
  #isLastBlockLent = false

  /** @param blockBytes how much is decrypted to read one byte */
  constructor(blockBytes: number, maxHeldBytes: number) {
    this.#blockBytes = blockBytes
    this.#maxHeldBytes = maxHeldBytes
  }

  get length(): number {
    return this.#length
  }

  /** Above the limit only if the temporary folder had no room. */
  get heldBytes(): number {
    return this.#heldBytes
  }

  append(bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) {
      const start = this.#length % this.#blockBytes
      if (start === 0) this.#addBlock()
      const piece = bytes.subarray(done, done + this.#blockBytes - start)
      this.#getBlock(this.#blocks.length - 1).set(piece, start)
      done += piece.length
      this.#length += piece.length
    }
  }

  /** The result may be a view, but never changes. */
  read(start: number, end: number): Buffer {
    const pieces = [...this.#pieces(start, end, index => this.#lendBlock(index))]
    return pieces.length === 1 && pieces[0] ? pieces[0] : Buffer.concat(pieces)
  }

  /** Reads through one buffer, and so leaves no garbage. Each piece is valid only until the next one is requested. */
  stream(start: number, end: number): Generator<Buffer> {
    const copy = Buffer.allocUnsafeSlow(this.#blockBytes)
    return this.#pieces(start, end, index => {
      const block = this.#findBlock(index)
      const bytes = Buffer.isBuffer(block) ? block : this.#file.read(block)
      // Only what belongs to the range, so that the two pieces of a small one don't overwrite each other.
      const [from, to] = [Math.max(start - index * this.#blockBytes, 0), end - index * this.#blockBytes]
      copy.set(bytes.subarray(from, to), from)
      if (bytes !== block) freeNow(bytes)
      return copy
    })
  }

  close(): void {
    this.#blocks.length = 0
    this.#cachedBlockByIndex.clear()
    this.#file.close()
  }

  *#pieces(start: number, end: number, getBlock: (index: number) => Buffer): Generator<Buffer> {
    for (let at = start; at < end;) {
      const inBlock = at % this.#blockBytes
      const piece = getBlock((at - inBlock) / this.#blockBytes).subarray(inBlock, inBlock + end - at)
      at += piece.length
      yield piece
    }
  }

  #addBlock(): void {
    const full = this.#blocks.at(-1)
    const spilled = Buffer.isBuffer(full) && this.#heldBytes > this.#maxHeldBytes && this.#file.write(full)
    if (spilled) this.#blocks[this.#blocks.length - 1] = spilled
    else this.#heldBytes += this.#blockBytes
    this.#blocks.push(spilled && !this.#isLastBlockLent ? full : Buffer.allocUnsafeSlow(this.#blockBytes))
    this.#isLastBlockLent = false
  }

  #findBlock(index: number): Buffer | SpilledBytes {
    const block = this.#cachedBlockByIndex.get(index) ?? this.#blocks[index]
    if (!block) throw new RangeError(`block ${index} is beyond the end, or was closed`)
    return block
  }

  #lendBlock(index: number): Buffer {
    this.#isLastBlockLent ||= index === this.#blocks.length - 1
    return this.#getBlock(index)
  }

  #getBlock(index: number): Buffer {
    const block = this.#findBlock(index)
    if (Buffer.isBuffer(block)) return block
    const decrypted = this.#file.read(block)
    this.#cachedBlockByIndex.set(index, decrypted)
    const [oldest = index] = this.#cachedBlockByIndex.keys()
    if (this.#cachedBlockByIndex.size > cachedBlockCount) this.#cachedBlockByIndex.delete(oldest)
    return decrypted
  }
}
