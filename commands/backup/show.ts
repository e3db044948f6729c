// `dcosctl backup show`: shows the contents of a backup.

import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { buildStoreFlag } from '../../src/cli/run-flags.ts'

export default class BackupShow extends BaseCommand {
  static override summary = 'Show what a backup contains and whether it was verified.'
  static override examples = [
    '<%= config.bin %> backup show',
    '<%= config.bin %> backup show 2026-11-20T020000Z-7f3a --json',
  ]
  static override args = {
    backup: stringArgumentWithoutStdin({ description: 'name of the backup (default: the newest)' }),
  }
  static override flags = buildStoreFlag('the one that has it')

  async run() {
    const { args, flags } = await this.parse(BackupShow)
    const { runBackupShow } = await import('../../src/entry/list-backups.ts')
    return runBackupShow(this, args.backup, flags)
  }
}
