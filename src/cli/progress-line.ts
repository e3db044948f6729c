// Shows progress on a single terminal line that is redrawn in place. Shows nothing without a terminal.

import { divertDebugLines } from '../base/debug-log.ts'
import type { ProgressLine } from '../base/reporter.ts'
import { toPrintableLine } from '../base/text/one-line.ts'
import { canRedrawTerminal } from '../base/text/terminal.ts'
import { hideWaitIndicator, isPromptOrProgressShown } from '../base/text/waiting.ts'

const silentLine: ProgressLine = { show() {}, close() {}, [Symbol.dispose]() {} }

export function createProgressLine(stream: NodeJS.WriteStream): ProgressLine {
  // Stay silent during a run, or the line would be drawn over the run's progress screen.
  if (!canRedrawTerminal(stream) || isPromptOrProgressShown()) return silentLine
  const clearLineCode = '\r\u001b[K'
  let restoreWaitIndicator: (() => void) | undefined
  let endDebugDiversion: (() => void) | undefined
  let shownText = ''
  const close = () => {
    stream.write(clearLineCode)
    endDebugDiversion?.()
    restoreWaitIndicator?.()
  }

  return {
    show(progressText) {
      restoreWaitIndicator ??= hideWaitIndicator()
      endDebugDiversion ??= divertDebugLines(debugLine => stream.write(clearLineCode + debugLine + shownText))
      shownText = toPrintableLine(progressText).slice(0, (stream.columns || 80) - 1)
      stream.write(clearLineCode + shownText)
    },
    close,
    [Symbol.dispose]: close,
  }
}
