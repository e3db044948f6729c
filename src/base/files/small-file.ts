// Reads a small file, and refuses one that is suspiciously large.

import { type FileHandle, open } from 'node:fs/promises'
import { OperationError } from '../errors.ts'
import { formatBytes } from '../text/bytes.ts'

type Decode = (bytes: Buffer) => string

/**
 * Reads an open file and counts the bytes as it goes, because pipes have no size and logs may grow.
 * @throws OperationError if the file is larger than `maxBytes`
 */
export async function readWithSizeLimit(file: FileHandle, maxBytes: number, decode: Decode = String): Promise<string> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of file.createReadStream({ autoClose: false, highWaterMark: 65_536 })) {
    chunks.push(chunk)
    size += chunk.length
    if (size > maxBytes) throw new OperationError(`it is larger than ${formatBytes(maxBytes)}`)
  }
  return decode(Buffer.concat(chunks))
}

/**
 * Reads a file as text.
 * @throws OperationError if the file is larger than `maxBytes`, or the error of `open`
 */
export async function readSmallFile(path: string, maxBytes: number, decode?: Decode): Promise<string> {
  const file = await open(path, 'r')
  try {
    return await readWithSizeLimit(file, maxBytes, decode)
  } finally {
    await file.close()
  }
}

/**
 * Reads a hand-written text file and strips any byte-order mark. Notepad writes one, and `>` in PowerShell writes
 * UTF-16 (FiloSottile/age#290).
 */
export const readUserTextFile = (path: string, maxBytes: number): Promise<string> =>
  readSmallFile(path, maxBytes, bytes =>
    new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8').decode(bytes),
  )
