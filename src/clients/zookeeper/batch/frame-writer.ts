// Writes requests of ZooKeeper's protocol into one buffer.

import type { ByteString } from '../../../formats/zookeeper/jute.ts'

const firstBytes = 64 * 1024

export class FrameWriter {
  #bytes = Buffer.allocUnsafe(firstBytes)
  #at = 0
  #began = 0

  get waiting(): number {
    return this.#at
  }

  begin(): this {
    this.#began = this.#at
    return this.int(0)
  }

  end(): void {
    this.#bytes.writeInt32BE(this.#at - this.#began - 4, this.#began)
  }

  /** Returns what was written, and starts again with new memory. */
  take(): Buffer {
    const writtenBytes = this.#bytes.subarray(0, this.#at)
    const freeSpace = this.#bytes.subarray(this.#at)
    this.#bytes = freeSpace.length < 4096 ? Buffer.allocUnsafe(firstBytes) : freeSpace
    this.#at = 0
    return writtenBytes
  }

  int(value: number): this {
    this.#reserve(4)
    this.#bytes.writeInt32BE(value, this.#at)
    this.#at += 4
    return this
  }

  long(value: bigint): this {
    this.#reserve(8)
    this.#bytes.writeBigInt64BE(BigInt.asIntN(64, value), this.#at)
    this.#at += 8
    return this
  }

  boolean(value: boolean): this {
    this.#reserve(1)
    this.#bytes[this.#at++] = value ? 1 : 0
    return this
  }

  string(value: ByteString): this {
    this.#reserve(4 + value.length)
    this.#bytes.writeInt32BE(value.length, this.#at)
    this.#bytes.write(value, this.#at + 4, 'latin1')
    this.#at += 4 + value.length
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
    this.#bytes.set(value, this.#at)
    this.#at += value.length
    return this
  }

  #reserve(extraBytes: number): void {
    if (this.#at + extraBytes <= this.#bytes.length) return
    const largerBuffer = Buffer.allocUnsafe(Math.max(this.#bytes.length * 2, this.#at + extraBytes, firstBytes))
    this.#bytes.copy(largerBuffer, 0, 0, this.#at)
    this.#bytes = largerBuffer
  }
}
