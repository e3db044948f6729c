// Functions for streams of bytes: measure, limit, split, collect.
import { createHash } from 'node:crypto'
import type { SizeAndDigest } from './store.ts'

/** A stream that is measured while somebody else reads it. */
export interface MeasuredStream {
  readonly stream: AsyncIterable<Uint8Array>
  /** Returns the size and digest so far. They are final once the stream has ended. */
  getSizeAndDigest(): SizeAndDigest
}

export function createMeasuredStream(source: AsyncIterable<Uint8Array>): MeasuredStream {
  const runningSha256 = createHash('sha256')
  let byteCount = 0
  async function* pass() {
    for await (const chunk of source) {
      runningSha256.update(chunk)
      byteCount += chunk.byteLength
      yield chunk
    }
  }
  return { stream: pass(), getSizeAndDigest: () => ({ bytes: byteCount, sha256: runningSha256.copy().digest('hex') }) }
}

/**
 * Splits a stream into pieces of one size; the last may be smaller, an empty stream has none.
 * The receiver may keep each piece, unless `getBuffer` returns the same buffer again.
 */
export async function* splitIntoChunks(
  source: AsyncIterable<Uint8Array>,
  chunkSizeBytes: number,
  getBuffer: () => Buffer = () => Buffer.allocUnsafeSlow(chunkSizeBytes),
): AsyncGenerator<Buffer, undefined> {
  let outputChunk = getBuffer()
  let filledByteCount = 0
  for await (const inputChunk of source) {
    for (let inputChunkOffset = 0; inputChunkOffset < inputChunk.byteLength;) {
      const inputSlice = inputChunk.subarray(inputChunkOffset, inputChunkOffset + chunkSizeBytes - filledByteCount)
      outputChunk.set(inputSlice, filledByteCount)
      filledByteCount += inputSlice.byteLength
      inputChunkOffset += inputSlice.byteLength
      if (filledByteCount < chunkSizeBytes) continue
      yield outputChunk
      outputChunk = getBuffer()
      filledByteCount = 0
    }
  }
  if (filledByteCount > 0) yield outputChunk.subarray(0, filledByteCount)
  return undefined
}

/** Returns the SHA-256 digest in lower-case hex. */
export function sha256Hex(bytesOrText: Uint8Array | string): string {
  return createHash('sha256').update(bytesOrText).digest('hex')
}

/** Throws if the stream exceeds `atMost` bytes, because a few bytes can decompress to any size. */
export async function* limitStreamSize(source: AsyncIterable<Uint8Array>, atMost: number): AsyncGenerator<Uint8Array> {
  let byteCount = 0
  for await (const chunk of source) {
    byteCount += chunk.byteLength
    if (byteCount > atMost) throw new RangeError(`it has more than the ${atMost} plain bytes that its manifest says`)
    yield chunk
  }
}

export async function measureStream(source: AsyncIterable<Uint8Array>): Promise<SizeAndDigest> {
  const { stream: measuredStream, getSizeAndDigest } = createMeasuredStream(source)
  for await (const _ of measuredStream);
  return getSizeAndDigest()
}

/** Reads a small stream. @throws RangeError beyond `maxBytes` bytes, to protect our memory */
export async function readStreamToBuffer(byteStream: AsyncIterable<unknown>, maxBytes: number): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  let byteCount = 0
  for await (const chunk of byteStream) {
    if (!(chunk instanceof Uint8Array)) throw new TypeError('a stream of bytes gave something else')
    byteCount += chunk.byteLength
    if (byteCount > maxBytes) throw new RangeError(`longer than the ${maxBytes} bytes expected at most`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

export async function* bytesToStream(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes
}
