// Decodes the text files that people write: UTF-8, or UTF-16 with a byte-order mark, as Notepad and PowerShell save it.

import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { OperationError } from '../errors.ts'
import { readSmallFileBytes } from './small-file.ts'

/** What the file's byte-order mark names. Null if it has none, and so is UTF-8. */
export type TextEncoding = ReturnType<typeof getBOMEncoding>

interface EncodingProblem {
  readonly line: number
  readonly message: string
}

export interface DecodedText {
  /** The text without its byte-order mark. Invalid bytes have become U+FFFD. */
  readonly text: string
  readonly encoding: TextEncoding
  /** The first place that is not text in this encoding. It never quotes the file, which may hold secrets. */
  readonly problem: EncodingProblem | undefined
}

/** Returns the bytes from which `decodeText` got this text, provided that it found no problem. */
export function encodeText(text: string, encoding: TextEncoding): Buffer {
  const bytes = Buffer.from(encoding ? `\uFEFF${text}` : text, encoding?.startsWith('utf-16') ? 'utf16le' : 'utf8')
  return encoding === 'utf-16be' ? bytes.swap16() : bytes
}

export function decodeText(bytes: Buffer): DecodedText {
  const [text, encoding] = [legacyHookDecode(bytes), getBOMEncoding(bytes)]
  const problemAt = (character: string, cause: string) => ({
    line: text.slice(0, text.indexOf(character)).split('\n').length,
    message: `${cause}; save the file as UTF-8`,
  })
  if (text.includes('\0'))
    return { text, encoding, problem: problemAt('\0', 'it has zero bytes, like UTF-16 without a byte-order mark') }
  // A file may really contain U+FFFD.
  if (!text.includes('\uFFFD') || encodeText(text, encoding).equals(bytes))
    return { text, encoding, problem: undefined }
  const expected = encoding?.startsWith('utf-16') ? 'UTF-16' : 'UTF-8 (perhaps Latin-1)'
  return { text, encoding, problem: problemAt('\uFFFD', `a character is not ${expected}`) }
}

/**
 * Reads a text file in which invalid bytes may be harmless, as in a comment.
 * @throws the same errors as `readSmallFileBytes`
 */
export const readTextFile = async (path: string, maxBytes: number): Promise<DecodedText> =>
  decodeText(await readSmallFileBytes(path, maxBytes))

/**
 * Reads a text file in which every character counts.
 * @throws OperationError with the line of the first invalid byte, or the same errors as `readSmallFileBytes`
 */
export async function readValidTextFile(path: string, maxBytes: number): Promise<string> {
  const { text, problem } = await readTextFile(path, maxBytes)
  if (problem) throw new OperationError(`line ${problem.line}: ${problem.message}`)
  return text
}
