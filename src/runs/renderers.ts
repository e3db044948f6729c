// Picks the renderer: the requested one, or `tty` on a terminal and `plain` elsewhere.

import { canRedraw } from '../base/text/terminal.ts'
import { jsonRenderer } from '../cli/progress/json-renderer.ts'
import { plainRenderer } from '../cli/progress/plain-renderer.ts'
import type { Renderer } from '../cli/progress/renderer.ts'
import { writeTo } from '../cli/progress/write-to.ts'
import type { ProgressKind } from '../cli/run-flags.ts'

const silent: Renderer = { tell: () => undefined, past: () => undefined, close: async () => undefined }

export async function rendererFor(asked: ProgressKind | undefined, quiet: boolean): Promise<Renderer> {
  if (quiet) return silent
  const write = writeTo(process.stderr)
  switch (asked ?? (canRedraw(process.stderr) ? 'tty' : 'plain')) {
    case 'jsonl':
      return jsonRenderer(write)
    case 'plain':
      return plainRenderer(write)
    case 'tty': {
      const { screenRenderer } = await import('../cli/progress/screen-renderer.ts')
      return screenRenderer(process.stderr)
    }
  }
}
