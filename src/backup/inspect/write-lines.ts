// Writes lines with backpressure, and stops quietly when the reader (such as `head`) closes the pipe.
import type { Writable } from 'node:stream'
import { escapeControlCharacters } from '../../base/text/terminal.ts'

const batchChars = 64 * 1024

/**
 * Writes the lines, and returns false if `output` closes first. On stdout, bin/guard-output.js decides whether that is an
 * error.
 */
export async function writeLines(lines: Iterable<string> | AsyncIterable<string>, output: Writable): Promise<boolean> {
  let pendingText = ''
  for await (const line of lines) {
    pendingText += `${line}\n`
    if (pendingText.length < batchChars) continue
    if (!(await writeChunk(pendingText, output))) return false
    pendingText = ''
  }
  return pendingText === '' || writeChunk(pendingText, output)
}

function writeChunk(text: string, outputStream: Writable): Promise<boolean> {
  if (outputStream.destroyed || outputStream.writableEnded) return Promise.resolve(false)
  return new Promise(resolve => {
    // Without a listener, an error would end the process before the callback runs.
    const ignoreError = () => {}
    outputStream.once('error', ignoreError)
    outputStream.write(escapeControlCharacters(text), error => {
      outputStream.off('error', ignoreError)
      resolve(!error)
    })
  })
}
