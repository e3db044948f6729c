// `dcosctl backup notify`: sends a test notification to every configured recipient.
import { BaseCommand, formatExitCodeHelp } from '../../src/cli/base-command.ts'

export default class BackupNotify extends BaseCommand {
  static override summary = 'Send a test notification to everyone listed under `notify` in the cluster file.'
  static override description = formatExitCodeHelp({ CHECK_FAILED: "at least one notification wasn't delivered" })
  static override examples = ['<%= config.bin %> backup notify']

  async run() {
    const { flags } = await this.parse(BackupNotify)
    const { loadConfig } = await import('../../src/cluster/context/open-store.ts')
    const { failedNotificationsError, testConfiguredNotifications } = await import(
      '../../src/runs/backup-command/test-notifications.ts'
    )
    const deliveries = await testConfiguredNotifications(await loadConfig(flags), process.env)
    this.printResult(deliveries.map(({ to, trouble }) => `${trouble ? 'FAILED' : 'sent  '}  ${to}`).join('\n'))
    for (const { note } of deliveries) if (note) this.printNote(note)
    const deliveryError = failedNotificationsError(deliveries)
    if (deliveryError) this.showFailure(deliveryError)
    return { deliveries }
  }
}
