// `dcosctl inspect replicated-log`: shows the contents of Mesos replicated logs, offline.
import { Flags } from '@oclif/core'
import { BaseCommand, formatExitCodeHelp, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class InspectReplicatedLog extends BaseCommand {
  static override needs = 'mesos' as const
  static override summary = 'Show what is in the replicated logs of a Mesos master.'
  static override description =
    `Shows the registry with its agents, and the overlay network's state. Works on copied files, a backup, or the folder of a live master, and changes nothing. (Never use Mesos' own \`mesos-log\` on a live log.)

${formatExitCodeHelp({ CHECK_FAILED: "the log is damaged or incomplete; don't restore from it" })}`
  static override examples = [
    '<%= config.bin %> inspect replicated-log m1.tar.zst',
    {
      description: 'On a master:',
      command: '<%= config.bin %> inspect replicated-log /var/lib/dcos/mesos/master/replicated_log',
    },
    {
      description: 'Count the registered agents:',
      command: "<%= config.bin %> inspect replicated-log m1.tar.zst --json | jq '.variables.registry.agents | length'",
    },
  ]
  static override args = {
    log: stringArgumentWithoutStdin({
      description: 'a folder with one or both logs, or a .tar, .tar.gz or .tar.zst archive of it',
      required: true,
    }),
  }
  static override flags = {
    log: Flags.option({
      options: ['replicated_log', 'overlay_replicated_log'] as const,
      description: 'show only this log (default: both; with --json, the first)',
    })(),
  }

  async run() {
    const { args, flags } = await this.parse(InspectReplicatedLog)
    const { inspectReplicatedLog } = await import('../../src/backup/inspect/replicated-log.ts')
    const { text, json, error } = await inspectReplicatedLog(args.log, flags.log, this.jsonEnabled())
    this.printResult(text)
    if (error) this.showFailure(error)
    return json
  }
}
