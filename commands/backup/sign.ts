// `dcosctl backup sign`: signs backups that have no trusted signature.

import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { buildAgeIdentityFlag, buildStoreFlag, progressAndConfirmFlags, withIdentity } from '../../src/cli/run-flags.ts'

export default class BackupSign extends BaseCommand {
  static override summary = 'Sign backups that you know are yours, after verifying them.'
  static override description =
    `Backups are signed when they are taken. Sign one yourself if it is older than this feature, or if the key of the host that took it is lost. A good signature by another key stays beside yours.
Only signed backups count for \`dcosctl backup prune\` and are restored without \`--accept\`.
With --all it opens every unsigned backup, and shows how it differs from the next signed one or from the cluster. Then it asks once, and signs.`
  static override examples = [
    "<%= config.bin %> backup sign 2026-11-20T020000Z-7f3a --reason 'taken before backups were signed'",
    {
      description: 'Sign all backups of version 0.1, which had no signatures:',
      command: "<%= config.bin %> backup sign --all --reason 'taken with 0.1'",
    },
  ]
  static override args = { backup: stringArgumentWithoutStdin({ description: 'name of the backup, or "latest"' }) }
  static override flags = {
    progress: progressAndConfirmFlags.progress,
    reason: Flags.string({ description: 'how you know that it is yours; recorded in the journal', required: true }),
    ...buildAgeIdentityFlag(),
    all: Flags.boolean({ description: 'every backup without a signature' }),
    plan: Flags.boolean({ description: 'with --all: show them and exit', dependsOn: ['all'], exclusive: ['confirm'] }),
    confirm: progressAndConfirmFlags.confirm,
    ...buildStoreFlag('main'),
  }

  async run() {
    const { args, flags } = await this.parse(BackupSign)
    const { runBackupSign } = await import('../../src/entry/change-backups.ts')
    return runBackupSign(this, args.backup, withIdentity(flags))
  }
}
