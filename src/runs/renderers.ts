// Picks the renderer: the requested one, or `tty` on a terminal and `plain` elsewhere.

import { canRedraw } from '../base/text/terminal.ts'
import { createJsonRenderer } from '../cli/progress/json-renderer.ts'
import { createPlainRenderer } from '../cli/progress/plain-renderer.ts'
import type { RunRenderer } from '../cli/progress/renderer.ts'
import { createSafeWriter } from '../cli/progress/write-to.ts'
import type { ProgressKind } from '../cli/run-flags.ts'

const silent: RunRenderer = { emit: () => undefined, replay: () => undefined, close: async () => undefined }

export async function createRenderer(asked: ProgressKind | undefined, quiet: boolean): Promise<RunRenderer> {
  if (quiet) return silent
  const write = createSafeWriter(process.stderr)
  switch (asked ?? (canRedraw(process.stderr) ? 'tty' : 'plain')) {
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
