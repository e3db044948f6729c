// Reports and asks on stderr, because stdout is reserved for the command's result.

import type { Reporter } from '../base/reporter.ts'
import { writeStderr } from '../base/text/terminal.ts'
import { createProgressLine } from './progress-line.ts'
import { promptUser } from './prompt-user.ts'

export const terminalReporter: Reporter = {
  note: text => writeStderr(`${text}\n`),
  startProgress: () => createProgressLine(process.stderr),
  canAsk: () => process.stdin.isTTY === true,
  ask: question => promptUser(question),
}
