// `dcosctl backup show`: what a backup contains.

import { textArgument } from '../../src/cli/argument.ts'
import { BaseCommand } from '../../src/cli/base-command.ts'

export default class BackupShow extends BaseCommand {
  static override summary = 'Show what a backup contains and whether it was verified.'
  static override examples = [
    '<%= config.bin %> backup show',
    '<%= config.bin %> backup show 2026-11-20T020000Z-7f3a --json',
  ]
  static override args = { backup: textArgument({ description: 'name of the backup (default: the newest)' }) }

  async run() {
    const { args, flags } = await this.parse(BackupShow)
    const { loadConfig, openStore, signingFor } = await import('../../src/world/open-store.ts')
    const { backupText } = await import('../../src/backup/report.ts')
    const { readableBackup } = await import('../../src/backup/find-backup.ts')
    const { whoSigned } = await import('../../src/store/signed.ts')
    const { readVerified } = await import('../../src/store/verified.ts')
    const { versionsOfMasters } = await import('../../src/backup/versions-of-masters.ts')
    const { everyRestorable } = await import('../../src/backup/restorable.ts')
    const file = await loadConfig(flags)
    const store = await openStore(file)
    const { cluster } = file
    const [manifest, running] = await Promise.all([
      readableBackup(store, cluster, args.backup),
      versionsOfMasters(file),
    ])
    const trusted = await signingFor(file, process.env).trusted()
    const verified = await readVerified(store, cluster, manifest.backup, trusted)
    const signed = await whoSigned(store, cluster.name, manifest, trusted)
    this.answer(backupText(manifest, signed, verified, running))
    return { ...manifest, restores: everyRestorable(manifest, running), signed, ...(verified ? { verified } : {}) }
  }
}
