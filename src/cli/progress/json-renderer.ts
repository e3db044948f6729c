// Prints each event as a line of JSON, for programs that watch a run.

import { escapeControlCharacters } from '../../base/text/terminal.ts'
import type { RunRenderer, WriteText } from './renderer.ts'

export const createJsonRenderer = (write: WriteText): RunRenderer => ({
  emit: event => write(escapeControlCharacters(`${JSON.stringify(event)}\n`)),
  replay: () => undefined,
  close: async () => undefined,
})
