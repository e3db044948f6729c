// `dcosctl run log`: prints the output of a run again, from its journal.

import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class RunLog extends BaseCommand {
  static override summary = 'Print the log of a run.'
  static override examples = ['<%= config.bin %> run log', '<%= config.bin %> run log 2026-11-20T020000Z-7f3a --json']
  static override args = {
    run: stringArgumentWithoutStdin({ description: 'name of the run (default: the latest unfinished one)' }),
  }

  async run() {
    const { args, flags } = await this.parse(RunLog)
    const { printRunLog } = await import('../../src/entry/read-runs.ts')
    return printRunLog(this, args.run, flags)
  }
}
