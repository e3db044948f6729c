// `dcosctl backup list`: the backups in the store.
import { BaseCommand } from '../../src/cli/base-command.ts'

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

  async run() {
    const { flags } = await this.parse(BackupList)
    const { loadConfig, openStore, signingFor } = await import('../../src/world/open-store.ts')
    const { backupTable } = await import('../../src/backup/report.ts')
    const { listBackups } = await import('../../src/store/backups.ts')
    const { whoSignedEach } = await import('../../src/store/signed.ts')
    const { verifiedOf } = await import('../../src/verify/verify-all.ts')
    const { versionsOfMasters } = await import('../../src/backup/versions-of-masters.ts')
    const { everyRestorable } = await import('../../src/backup/restorable.ts')
    const file = await loadConfig(flags)
    const store = await openStore(file)
    const { cluster } = file
    const [backups, running] = await Promise.all([listBackups(store, cluster), versionsOfMasters(file)])
    const { written: _, ...shown } = backups
    const trusted = await signingFor(file, process.env).trusted()
    const verified = await verifiedOf(store, cluster, backups.whole, trusted)
    const signed = await whoSignedEach(store, cluster.name, backups.whole, trusted)
    this.answer(backupTable(backups, verified, signed, running, new Date()))
    const signatures = [...signed].map(([backup, by]) => ({ backup, ...by }))
    const restorable = backups.whole.map(one => ({ backup: one.backup, restores: everyRestorable(one, running) }))
    return { store: store.where, ...shown, verified: [...verified.values()], signatures, restorable }
  }
}
