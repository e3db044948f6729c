// Reads a small file, and refuses one that is suspiciously large.

import { type FileHandle, open } from 'node:fs/promises'
import { OperationError } from '../errors.ts'
import { formatBytes } from '../text/format.ts'

/**
 * Reads an open file and counts the bytes as it goes, because pipes have no size and logs may grow.
 * @throws OperationError if the file is larger than `maxBytes`
 */
export async function readWithSizeLimit(fileHandle: FileHandle, maxBytes: number): Promise<Buffer> {
  const fileChunks: Buffer[] = []
  let bytesRead = 0
  for await (const chunk of fileHandle.createReadStream({ autoClose: false, highWaterMark: 65_536 })) {
    fileChunks.push(chunk)
    bytesRead += chunk.length
    if (bytesRead > maxBytes) throw new OperationError(`it is larger than ${formatBytes(maxBytes)}`)
  }
  return Buffer.concat(fileChunks)
}

/**
 * Reads the bytes of a file.
 * @throws OperationError if the file is larger than `maxBytes`, or the error of `open`
 */
export async function readSmallFileBytes(path: string, maxBytes: number): Promise<Buffer> {
  const fileHandle = await open(path, 'r')
  try {
    return await readWithSizeLimit(fileHandle, maxBytes)
  } finally {
    // Not `using`: callers look at the fields of a system error, which a SuppressedError lacks.
    await fileHandle.close()
  }
}

/**
 * Reads a file that a program keeps in UTF-8. `text-file.ts` reads the files that people write.
 * @throws the same errors as `readSmallFileBytes`
 */
export const readSmallFile = async (path: string, maxBytes: number): Promise<string> =>
  String(await readSmallFileBytes(path, maxBytes))
