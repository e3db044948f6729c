// Shows progress in one line, if there is a terminal.
import { oneLine } from './one-line.ts'
import { canRedraw } from './terminal.ts'
import { hideWaiting } from './waiting.ts'

export interface ProgressLine {
  show(text: string): void
  close(): void
}

export function progressLine(stream: NodeJS.WriteStream): ProgressLine {
  if (!canRedraw(stream)) return { show: () => undefined, close: () => undefined }
  const clear = '\r\u001b[K'
  let showWaiting: (() => void) | undefined
  return {
    show(text) {
      showWaiting ??= hideWaiting()
      stream.write(clear + oneLine(text).slice(0, (stream.columns || 80) - 1))
    },
    close() {
      stream.write(clear)
      showWaiting?.()
    },
  }
}
