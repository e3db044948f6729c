// Buffers output lines in compressed form until all of them are known.
import { promisify } from 'node:util'
import { constants, zstdCompressSync, zstdDecompress } from 'node:zlib'
import { type SpilledBytes, SpillFile } from '../../../formats/spill-file.ts'

const pieceBytes = 256 * 1024
/** Compressed lines beyond this size go to a temporary file. */
const defaultMaxHeldBytes = 8 * 1024 * 1024
const newline = 10

const quickly = { params: { [constants.ZSTD_c_compressionLevel]: 1 } }
const decompress = promisify(zstdDecompress)

export class CompressedLineBuffer {
  readonly #pieces: (Buffer | SpilledBytes)[] = []
  readonly #file = new SpillFile()
  readonly #maxHeldBytes: number
  #heldBytes = 0
  #pendingLines: string[] = []
  #pendingBytes = 0
  #lineCount = 0

  constructor(maxInMemoryBytes = defaultMaxHeldBytes) {
    this.#maxHeldBytes = maxInMemoryBytes
  }

  get lineCount(): number {
    return this.#lineCount
  }

  /** Adds a line, and returns its index. */
  add(line: string): number {
    this.#pendingLines.push(line)
    this.#pendingBytes += line.length
    if (this.#pendingBytes >= pieceBytes) this.#flush()
    return this.#lineCount++
  }

  #flush(): void {
    if (this.#pendingLines.length === 0) return
    const zstdBlock = zstdCompressSync(`${this.#pendingLines.join('\n')}\n`, quickly)
    const fileSpan = this.#heldBytes + zstdBlock.length > this.#maxHeldBytes ? this.#file.write(zstdBlock) : undefined
    if (!fileSpan) this.#heldBytes += zstdBlock.length
    this.#pieces.push(fileSpan ?? zstdBlock)
    this.#pendingLines = []
    this.#pendingBytes = 0
  }

  /** Streams the wanted lines, once. */
  async *bytes(keepLine: (lineIndex: number) => boolean): AsyncGenerator<Uint8Array> {
    try {
      this.#flush()
      let index = 0
      for (let heldOrSpilled = this.#pieces.shift(); heldOrSpilled; heldOrSpilled = this.#pieces.shift()) {
        const compressedBytes = Buffer.isBuffer(heldOrSpilled) ? heldOrSpilled : this.#file.read(heldOrSpilled)
        const text = await decompress(compressedBytes, { chunkSize: 2 * pieceBytes })
        let keptBytes = 0
        for (let start = 0; start < text.length;) {
          const end = text.indexOf(newline, start) + 1
          if (keepLine(index++)) keptBytes += keptBytes === start ? end - start : text.copy(text, keptBytes, start, end)
          start = end
        }
        if (keptBytes > 0) yield text.subarray(0, keptBytes)
      }
    } finally {
      this.discard()
    }
  }

  discard(): void {
    this.#pieces.length = 0
    this.#file.close()
  }
}
