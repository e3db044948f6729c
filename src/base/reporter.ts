// How code below `cli/` tells the operator something, or asks. `cli/terminal-reporter.ts` does that on the terminal.

import type { Suggestion } from './text/suggestion.ts'

export interface Reporter {
  /** Shows a line that is no part of the command's result, such as a warning. */
  readonly note: (text: Suggestion) => void
  readonly startProgress: () => ProgressLine
  /** False if nobody is there to answer. */
  readonly canAsk: () => boolean
  /** Returns the trimmed answer, or undefined if the operator has cancelled. */
  readonly ask: (question: string) => Promise<string | undefined>
}

/** A line whose text replaces the one before. Close it before a result is printed. */
export interface ProgressLine extends Disposable {
  show(progressText: string): void
  close(): void
}
