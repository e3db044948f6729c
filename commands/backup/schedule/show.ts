// `dcosctl backup schedule show`: shows whether automatic backups are installed, can run, and succeed.
import { BaseCommand, formatExitCodeHelp } from '../../../src/cli/base-command.ts'

export default class BackupScheduleShow extends BaseCommand {
  static override summary = 'Show the backup schedule of this host, the next start and the last result.'
  static override description =
    `Also finds out why a backup might not happen: the installed file was changed, no cron daemon is running, the last backup failed or hangs, or the store has no recent good backup. It also reports a failed prune or verification. A backup that you took by hand is not a result of the schedule.

${formatExitCodeHelp({ CHECK_FAILED: "nothing is scheduled, or you can't rely on the schedule" })}`
  static override examples = [
    '<%= config.bin %> backup schedule show',
    {
      description: 'List the problems, in a script:',
      command: "<%= config.bin %> backup schedule show --json | jq -r '.problems[]'",
    },
  ]

  async run() {
    const { flags } = await this.parse(BackupScheduleShow)
    const { runScheduleShow } = await import('../../../src/entry/schedule.ts')
    return runScheduleShow(this, flags)
  }
}
