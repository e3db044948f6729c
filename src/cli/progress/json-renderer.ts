// Prints each event as a line of JSON, for programs that watch a run.

import { escapeControls } from '../../base/text/terminal.ts'
import type { Renderer, Write } from './renderer.ts'

export const jsonRenderer = (write: Write): Renderer => ({
  tell: event => write(escapeControls(`${JSON.stringify(event)}\n`)),
  past: () => undefined,
  close: async () => undefined,
})
