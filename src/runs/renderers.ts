// Picks the renderer: the requested one, or `tty` on a terminal and `plain` elsewhere.

import type { ProgressKind } from '../cli/run-flags.ts'
import { jsonRenderer } from '../output/json-renderer.ts'
import { plainRenderer } from '../output/plain-renderer.ts'
import type { Renderer } from '../output/renderer.ts'
import { canRedraw } from '../output/terminal.ts'
import { writeTo } from '../output/write-to.ts'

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
      const { screenRenderer } = await import('../output/screen-renderer.ts')
      return screenRenderer(process.stderr)
    }
  }
}
