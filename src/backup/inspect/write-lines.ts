// Writes lines with backpressure, and stops quietly when the reader (such as `head`) closes the pipe.
import type { Writable } from 'node:stream'
import { escapeControlCharacters } from '../../base/text/terminal.ts'

const batchChars = 64 * 1024

/**
 * Writes the lines, and returns false if `output` closes first. On stdout, bin/guard-output.js decides whether that is an
 * error.
 */
export async function writeLines(lines: Iterable<string> | AsyncIterable<string>, output: Writable): Promise<boolean> {
  let batch = ''
  for await (const line of lines) {
    batch += `${line}\n`
    if (batch.length < batchChars) continue
    if (!(await writeChunk(batch, output))) return false
    batch = ''
  }
  return batch === '' || writeChunk(batch, output)
}

function writeChunk(text: string, output: Writable): Promise<boolean> {
  if (output.destroyed || output.writableEnded) return Promise.resolve(false)
  return new Promise(resolve => {
    // Without a listener, an error would end the process before the callback runs.
    const ignoreError = () => {}
    output.once('error', ignoreError)
    output.write(escapeControlCharacters(text), error => {
      output.off('error', ignoreError)
      resolve(!error)
    })
  })
}
