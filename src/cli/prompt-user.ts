// Prompts the user on the terminal. Uses stderr, because stdout is reserved for the command's result.

import { createInterface } from 'node:readline/promises'
import { bufferDebugLines } from '../base/debug-log.ts'
import { escapeControlCharacters } from '../base/text/terminal.ts'
import { hideWaitIndicator } from '../base/text/waiting.ts'

export const canPromptUser = (): boolean => process.stdin.isTTY && process.stderr.isTTY

/** Returns the trimmed answer, or undefined after Ctrl-C or Ctrl-D. */
export async function promptUser(question: string): Promise<string | undefined> {
  const restoreWaitIndicator = hideWaitIndicator()
  const debugBuffer = bufferDebugLines()
  const readlineInterface = createInterface({ input: process.stdin, output: process.stderr })
  try {
    return (await readlineInterface.question(escapeControlCharacters(question))).trim()
  } catch (error) {
    if (error instanceof Error && error.name === 'AbortError') return undefined
    throw error
  } finally {
    readlineInterface.close()
    debugBuffer.release()
    restoreWaitIndicator()
  }
}
