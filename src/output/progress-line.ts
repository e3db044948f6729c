// Shows progress in one line, if there is a terminal.
import { oneLine } from './one-line.ts'

export interface ProgressLine {
  show(text: string): void
  close(): void
}

export function progressLine(stream: NodeJS.WriteStream): ProgressLine {
  if (!stream.isTTY || process.env.TERM === 'dumb') return { show: () => undefined, close: () => undefined }
  const clear = '\r\u001b[K'
  return {
    show: text => void stream.write(clear + oneLine(text).slice(0, (stream.columns || 80) - 1)),
    close: () => void stream.write(clear),
  }
}
