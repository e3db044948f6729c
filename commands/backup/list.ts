// `dcosctl backup list`: lists the backups in the store.

import { BaseCommand } from '../../src/cli/base-command.ts'
import { buildStoreFlag } from '../../src/cli/run-flags.ts'

export default class BackupList extends BaseCommand {
  static override summary = 'List the backups of this cluster, oldest first.'
  static override description =
    'Also works while the cluster is down. If the masters answer, you see what each backup can restore now.'
  static override examples = [
    '<%= config.bin %> backup list',
    {
      description: 'Print the name of the newest backup:',
      command: "<%= config.bin %> backup list --json | jq -r '.whole[-1].backup'",
    },
  ]
  static override flags = buildStoreFlag('all')

  async run() {
    const { flags } = await this.parse(BackupList)
    const { runBackupList } = await import('../../src/entry/list-backups.ts')
    return runBackupList(this, flags)
  }
}
