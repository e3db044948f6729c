// Reads the input that `node exec` sends to the nodes.

import { fstatSync } from 'node:fs'
import { errorMessage, usageError } from '../base/errors.ts'
import { writeStderr } from '../base/text/terminal.ts'
import { readStreamToBuffer } from '../store/bytes.ts'

/** The input is kept in memory, because each node needs all of it. */
const maxInputMib = 16

/**
 * Returns all input if `--stdin` was given. Otherwise it reads none, because a script's loop may need it.
 * @throws DcosctlError USAGE
 */
export async function readExecInput(isWanted: boolean): Promise<Uint8Array | undefined> {
  const input = fstatSync(0)
  if (!isWanted) {
    if (input.isFile() || input.isFIFO())
      writeStderr('Warning: the command gets no input. To send yours, add --stdin. Otherwise add </dev/null.\n')
    return undefined
  }
  // Node.js would read it as empty.
  if (input.isDirectory()) throw usageError("The input can't be read: it is a folder.")
  return readStreamToBuffer(process.stdin, maxInputMib * 1024 * 1024).catch(error => {
    if (!(error instanceof RangeError)) throw usageError(`The input can't be read: ${errorMessage(error)}.`)
    throw usageError(`--stdin takes at most ${maxInputMib} MiB.`, 'let the nodes download larger files')
  })
}
