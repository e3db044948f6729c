// Reads a small file, and refuses one that is suspiciously large.

import { type FileHandle, open } from 'node:fs/promises'
import { Failed } from '../base/errors.ts'
import { sayBytes } from '../output/bytes.ts'

/** Counts what it reads: pipes have no size, and logs may grow. @throws Error with the limit */
export async function readSmall(file: FileHandle, maxBytes: number): Promise<string> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of file.createReadStream({ autoClose: false, highWaterMark: 65_536 })) {
    chunks.push(chunk)
    size += chunk.length
    if (size > maxBytes) throw new Failed(`it is larger than ${sayBytes(maxBytes)}`)
  }
  return Buffer.concat(chunks).toString('utf8')
}

/** @throws like `open` and `readSmall` */
export async function readSmallFile(path: string, maxBytes: number): Promise<string> {
  const file = await open(path, 'r')
  try {
    return await readSmall(file, maxBytes)
  } finally {
    await file.close()
  }
}
