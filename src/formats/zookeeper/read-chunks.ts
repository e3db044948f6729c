// Reads files through one buffer, which spares the garbage collector gigabytes.

import { open } from 'node:fs/promises'

const PIECE_BYTES = 256 * 1024

/**
 * The chunk size for decompressors. It is larger than Node's default of 16 KiB, because each chunk is a job for another
 * thread.
 */
export const DECOMPRESS_CHUNK_BYTES = 256 * 1024

/** Streams a file. Each chunk is valid only until the next one is requested. */
export async function* readFileChunks(path: string): AsyncGenerator<Uint8Array> {
  const fileHandle = await open(path)
  try {
    const readBuffer = Buffer.allocUnsafeSlow(PIECE_BYTES)
    for (;;) {
      const { bytesRead } = await fileHandle.read(readBuffer, 0, readBuffer.length, null)
      if (bytesRead === 0) return
      yield readBuffer.subarray(0, bytesRead)
    }
  } finally {
    // Not `using`: callers look at the fields of a system error, which a SuppressedError lacks.
    await fileHandle.close()
  }
}
