// Shows progress on a single terminal line that is redrawn in place. Shows nothing without a terminal.
import { divertDebugLines } from '../debug-log.ts'
import { toPrintableLine } from './one-line.ts'
import { canRedrawTerminal } from './terminal.ts'
import { hideWaitIndicator, isPromptOrProgressShown } from './waiting.ts'

export interface ProgressLine {
  show(progressText: string): void
  close(): void
}

export function createProgressLine(stream: NodeJS.WriteStream): ProgressLine {
  // Stay silent during a run, or the line would be drawn over the run's progress screen.
  if (!canRedrawTerminal(stream) || isPromptOrProgressShown()) return { show: () => undefined, close: () => undefined }
  const clearLineCode = '\r\u001b[K'
  let restoreWaitIndicator: (() => void) | undefined
  let endDebugDiversion: (() => void) | undefined
  let shownText = ''
  return {
    show(progressText) {
      restoreWaitIndicator ??= hideWaitIndicator()
      endDebugDiversion ??= divertDebugLines(debugLine => stream.write(clearLineCode + debugLine + shownText))
      shownText = toPrintableLine(progressText).slice(0, (stream.columns || 80) - 1)
      stream.write(clearLineCode + shownText)
    },
    close() {
      stream.write(clearLineCode)
      endDebugDiversion?.()
      restoreWaitIndicator?.()
    },
  }
}
