// Writes requests of ZooKeeper's protocol into one buffer.

import type { ByteString } from '../../../formats/zookeeper/jute.ts'

const firstBytes = 64 * 1024

export class FrameWriter {
  #bytes = Buffer.allocUnsafe(firstBytes)
  #offset = 0
  #began = 0

  get waiting(): number {
    return this.#offset
  }

  begin(): this {
    this.#began = this.#offset
    return this.int(0)
  }

  end(): void {
    this.#bytes.writeInt32BE(this.#offset - this.#began - 4, this.#began)
  }

  /** Returns what was written, and starts again with new memory. */
  take(): Buffer {
    const writtenBytes = this.#bytes.subarray(0, this.#offset)
    const freeSpace = this.#bytes.subarray(this.#offset)
    this.#bytes = freeSpace.length < 4096 ? Buffer.allocUnsafe(firstBytes) : freeSpace
    this.#offset = 0
    return writtenBytes
  }

  int(value: number): this {
    this.#reserve(4)
    this.#bytes.writeInt32BE(value, this.#offset)
    this.#offset += 4
    return this
  }

  long(value: bigint): this {
    this.#reserve(8)
    this.#bytes.writeBigInt64BE(BigInt.asIntN(64, value), this.#offset)
    this.#offset += 8
    return this
  }

  boolean(value: boolean): this {
    this.#reserve(1)
    this.#bytes[this.#offset++] = value ? 1 : 0
    return this
  }

  string(value: ByteString): this {
    this.#reserve(4 + value.length)
    this.#bytes.writeInt32BE(value.length, this.#offset)
    this.#bytes.write(value, this.#offset + 4, 'latin1')
    this.#offset += 4 + value.length
    return this
  }

  /** Writes a byte array with its length. Null is written as length -1, which differs from an empty array. */
  buffer(value: Uint8Array | null): this {
    if (value === null) return this.int(-1)
    return this.int(value.length).raw(value)
  }

  /** Writes bytes that are already encoded. */
  raw(value: Uint8Array): this {
    this.#reserve(value.length)
    this.#bytes.set(value, this.#offset)
    this.#offset += value.length
    return this
  }

  #reserve(extraBytes: number): void {
    if (this.#offset + extraBytes <= this.#bytes.length) return
    const largerBuffer = Buffer.allocUnsafe(Math.max(this.#bytes.length * 2, this.#offset + extraBytes, firstBytes))
    this.#bytes.copy(largerBuffer, 0, 0, this.#offset)
    this.#bytes = largerBuffer
  }
}
