// Picks the renderer: the requested one, or `tty` on a terminal and `plain` elsewhere.

import { canRedrawTerminal } from '../base/text/terminal.ts'
import { createJsonRenderer } from '../cli/progress/json-renderer.ts'
import { createPlainRenderer } from '../cli/progress/plain-renderer.ts'
import type { RunRenderer } from '../cli/progress/renderer.ts'
import { createWriterIgnoringStreamErrors } from '../cli/progress/stream-failure.ts'
import type { ProgressOutputFormat } from '../cli/run-flags.ts'

const silent: RunRenderer = { emit: () => undefined, replay: () => undefined, close: async () => undefined }

export async function createRenderer(asked: ProgressOutputFormat | undefined, quiet: boolean): Promise<RunRenderer> {
  if (quiet) return silent
  const write = createWriterIgnoringStreamErrors(process.stderr)
  switch (asked ?? (canRedrawTerminal(process.stderr) ? 'tty' : 'plain')) {
    case 'jsonl':
      return createJsonRenderer(write)
    case 'plain':
      return createPlainRenderer(write)
    case 'tty': {
      const { createScreenRenderer } = await import('../cli/progress/screen-renderer.ts')
      return createScreenRenderer(process.stderr)
    }
  }
}
