// Reads a tar stream, and fails if it is not complete.
import { pipeline } from 'node:stream/promises'
import { extract } from 'tar-stream'

const blockBytes = 512
const sizeAt = 124
const sizeBytes = 12
const typeAt = 156

/**
 * Yields the entries of a tar stream. Read each entry to its end, or `resume` it, before you ask for the next one.
 * @throws what reading `tarStream` throws, and Error if it is damaged or cut off
 */
export async function* readTarEntries(tarStream: AsyncIterable<unknown>) {
  const tarExtractor = extract()
  const pipelineDone = pipeline(requireTarEnd(tarStream), tarExtractor)
  pipelineDone.catch(() => {}) // The reader of the entries gets the error, and the promise is awaited below.
  yield* tarExtractor
  await pipelineDone
}

/**
 * Passes the stream through, and throws if its end marker is missing. tar-stream accepts a tar that stops between two
 * files, which is where a connection may drop.
 */
async function* requireTarEnd(tarChunks: AsyncIterable<unknown>): AsyncGenerator<Uint8Array> {
  const endMarkerDetector = new TarEnd()
  for await (const chunk of tarChunks) {
    if (!(chunk instanceof Uint8Array)) throw new TypeError('a tar is made of bytes')
    endMarkerDetector.pass(chunk)
    yield chunk
  }
  if (!endMarkerDetector.isEndReached) throw new Error('the archive was cut off: the end of the tar is missing')
}

/** Looks for a block of zeros where the next header would be. */
class TarEnd {
  readonly #headerBlock = Buffer.alloc(blockBytes)
  #headerBytesRead = 0
  #contentBytesLeft = 0
  isEndReached = false

  pass(chunk: Uint8Array): void {
    for (let offsetInChunk = 0; offsetInChunk < chunk.length && !this.isEndReached;) {
      if (this.#contentBytesLeft > 0) {
        const skippedByteCount = Math.min(this.#contentBytesLeft, chunk.length - offsetInChunk)
        this.#contentBytesLeft -= skippedByteCount
        offsetInChunk += skippedByteCount
        continue
      }
      const headerPiece = chunk.subarray(offsetInChunk, offsetInChunk + blockBytes - this.#headerBytesRead)
      this.#headerBlock.set(headerPiece, this.#headerBytesRead)
      this.#headerBytesRead += headerPiece.length
      offsetInChunk += headerPiece.length
      if (this.#headerBytesRead === blockBytes) this.#readHeader()
    }
  }

  #readHeader(): void {
    this.#headerBytesRead = 0
    if (this.#headerBlock.every(byte => byte === 0)) this.isEndReached = true
    else this.#contentBytesLeft = Math.ceil(sizeIn(this.#headerBlock) / blockBytes) * blockBytes
  }
}

/**
 * Returns an entry's size, which is octal or, above 8 GiB, binary with the highest bit set (GNU tar). Links, devices
 * and folders have no content.
 */
function sizeIn(tarHeaderBlock: Buffer): number {
  const typeFlagByte = tarHeaderBlock[typeAt] ?? 0
  if (typeFlagByte >= 0x31 && typeFlagByte <= 0x36) return 0
  if (tarHeaderBlock.readUInt8(sizeAt) >= 0x80) return Number(tarHeaderBlock.readBigUInt64BE(sizeAt + sizeBytes - 8))
  const octalSizeText = tarHeaderBlock
    .toString('latin1', sizeAt, sizeAt + sizeBytes)
    .replaceAll('\0', ' ')
    .trim()
  return Number.parseInt(octalSizeText || '0', 8)
}
