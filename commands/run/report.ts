// `dcosctl run report`: writes an HTML report of a run.
import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class RunReport extends BaseCommand {
  static override summary = 'Write a report of a run: timeline, checks, pauses and decisions.'
  static override description = 'The report is a single HTML file, for example for a change ticket or a post-mortem.'
  static override examples = ['<%= config.bin %> run report --html upgrade.html']
  static override args = {
    run: stringArgumentWithoutStdin({ description: 'name of the run (default: the latest upgrade or restore)' }),
  }
  static override flags = {
    html: Flags.string({ description: 'write the report to this file', helpValue: 'FILE', required: true }),
  }

  async run() {
    const { args, flags } = await this.parse(RunReport)
    const { writeRunReport } = await import('../../src/entry/read-runs.ts')
    return writeRunReport(this, args.run, flags)
  }
}
