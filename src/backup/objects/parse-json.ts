// Parses a JSON object of a backup.

import { maxResponseBytes } from '../../cluster/context/cluster-context.ts'
import { readStreamToBuffer } from '../../store/bytes.ts'

/**
 * Reads the whole stream as JSON.
 * @throws SyntaxError; RangeError if it is larger than any response that a backup accepts
 */
export async function parseJsonStream(plaintextStream: AsyncIterable<Uint8Array>): Promise<unknown> {
  return JSON.parse((await readStreamToBuffer(plaintextStream, maxResponseBytes)).toString('utf8'))
}
