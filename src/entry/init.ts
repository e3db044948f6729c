// `init`.

import type { BaseCommand } from '../cli/base-command.ts'
import { terminalReporter } from '../cli/terminal-reporter.ts'
import { type InitFlags, initClusterFile } from '../operations/init/init.ts'

export async function runInit(command: BaseCommand, flags: InitFlags) {
  const { text, notice, json } = await initClusterFile(flags, command.config.root, terminalReporter)
  command.printResult(text)
  if (notice !== undefined && command.jsonEnabled()) command.printNote(notice)
  return json
}
