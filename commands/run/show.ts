// `dcosctl run show`: shows the progress of a run, step by step.

import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class RunShow extends BaseCommand {
  static override summary = 'Show the progress of a run, step by step.'
  static override examples = ['<%= config.bin %> run show', '<%= config.bin %> run show 2026-11-20T020000Z-7f3a --json']
  static override args = {
    run: stringArgumentWithoutStdin({ description: 'name of the run (default: the latest unfinished one)' }),
  }

  async run() {
    const { args, flags } = await this.parse(RunShow)
    const { printRun } = await import('../../src/entry/read-runs.ts')
    return printRun(this, args.run, flags)
  }
}
