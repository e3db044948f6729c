// Parses a JSON object of a backup.

import { largestAnswer } from '../../cluster/context/world.ts'
import { collected } from '../../store/bytes.ts'

/**
 * Reads the whole stream as JSON.
 * @throws SyntaxError; RangeError if it is larger than any response that a backup accepts
 */
export async function parseJson(plain: AsyncIterable<Uint8Array>): Promise<unknown> {
  return JSON.parse((await collected(plain, largestAnswer)).toString('utf8'))
}
