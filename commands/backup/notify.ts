// `dcosctl backup notify`: sends a test notification to every configured recipient.
import { BaseCommand, formatExitCodeHelp } from '../../src/cli/base-command.ts'

export default class BackupNotify extends BaseCommand {
  static override summary = 'Send a test notification to everyone listed under `notify` in the cluster file.'
  static override description = formatExitCodeHelp({ CHECK_FAILED: "at least one notification wasn't delivered" })
  static override examples = ['<%= config.bin %> backup notify']

  async run() {
    const { flags } = await this.parse(BackupNotify)
    const { runBackupNotify } = await import('../../src/entry/schedule.ts')
    return runBackupNotify(this, flags)
  }
}
