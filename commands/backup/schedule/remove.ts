// `dcosctl backup schedule remove`: removes the backup schedule from this host.
import { BaseCommand } from '../../../src/cli/base-command.ts'
import { progressAndConfirmFlags } from '../../../src/cli/run-flags.ts'

export default class BackupScheduleRemove extends BaseCommand {
  static override summary = 'Remove the backup schedule from this host.'
  static override description =
    'Removes only files that `backup schedule` installed for this cluster, and asks first if somebody has edited them.'
  static override examples = ['<%= config.bin %> backup schedule remove']
  static override flags = { confirm: progressAndConfirmFlags.confirm }

  async run() {
    const { flags } = await this.parse(BackupScheduleRemove)
    const { runScheduleRemove } = await import('../../../src/entry/schedule.ts')
    return runScheduleRemove(this, flags)
  }
}
