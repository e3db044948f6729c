// `dcosctl backup show`: shows the contents of a backup.

import { textArgument } from '../../src/cli/argument.ts'
import { BaseCommand } from '../../src/cli/base-command.ts'
import { storeFlag } from '../../src/cli/run-flags.ts'

export default class BackupShow extends BaseCommand {
  static override summary = 'Show what a backup contains and whether it was verified.'
  static override examples = [
    '<%= config.bin %> backup show',
    '<%= config.bin %> backup show 2026-11-20T020000Z-7f3a --json',
  ]
  static override args = { backup: textArgument({ description: 'name of the backup (default: the newest)' }) }
  static override flags = storeFlag('the one that has it')

  async run() {
    const { args, flags } = await this.parse(BackupShow)
    const { withWorld } = await import('../../src/cluster/open.ts')
    const { inStore } = await import('../../src/cluster/context/stores.ts')
    const { showBackup } = await import('../../src/backup/read/show.ts')
    const { locateBackup } = await import('../../src/backup/read/locate-backup.ts')
    return withWorld(flags, async world => {
      const { backup, store } = await locateBackup(world, args.backup, flags.store)
      return this.report(await showBackup(inStore(world, store), backup))
    })
  }
}
