// `dcosctl status`: shows a one-page overview of the cluster.
import { Flags } from '@oclif/core'
import { BaseCommand } from '../src/cli/base-command.ts'

export default class Status extends BaseCommand {
  static override summary = 'Show the masters, agents, apps, active run and newest backup.'
  static override description = 'Its exit code says nothing about health. For monitoring, use `dcosctl check`.'
  static override examples = [
    '<%= config.bin %> status',
    { description: 'Leave it open during an upgrade:', command: '<%= config.bin %> status --watch' },
    {
      description: 'Which master leads what, in a script:',
      command: "<%= config.bin %> status --json | jq '.masters[] | {name, leads}'",
    },
  ]

  static override usage = 'status [--watch [--every TIME] | --json | --html FILE]'
  static override flags = {
    watch: Flags.boolean({
      description: 'keep the page open and up to date; Ctrl-C quits',
      exclusive: ['json', 'html'],
    }),
    every: Flags.string({
      description: 'how often --watch updates the page (default: 5s)',
      helpValue: 'TIME',
      dependsOn: ['watch'],
    }),
    html: Flags.string({ description: 'write the page to this file, for a browser', helpValue: 'FILE' }),
  }

  async run() {
    const { flags } = await this.parse(Status)
    const { runStatus } = await import('../src/entry/status.ts')
    return runStatus(this, flags)
  }
}
