// `dcosctl backup copy`: copies backups to the stores that lack them.
import { Flags } from '@oclif/core'
import { BaseCommand, formatExitCodeHelp } from '../../src/cli/base-command.ts'

export default class BackupCopy extends BaseCommand {
  static override summary = 'Copy backups to the stores that lack them.'
  static override description =
    `\`dcosctl backup\` copies each new backup to the stores under \`copies\` in the cluster file. This command fills gaps, newest first. Without --from, it first gives the main store the backups that it missed. It needs neither the cluster nor your age key.
Only trusted backups that your retention rules keep are copied. Every file is checked, and read back. No backup is overwritten or deleted.

${formatExitCodeHelp({ CHECK_FAILED: "the newest backup's key is not trusted", FAILED: 'not everything was copied; run it again to continue' })}`
  static override examples = [
    '<%= config.bin %> backup copy',
    {
      description: 'Fill the main store again after you have lost it:',
      command: '<%= config.bin %> backup copy --from offsite',
    },
  ]
  static override flags = {
    from: Flags.string({
      description: 'copy from this store to all others (default: main)',
      helpValue: 'NAME',
    }),
    plan: Flags.boolean({ description: 'show what would be copied, and exit', exclusive: ['quiet'] }),
    quiet: Flags.boolean({ description: 'print only failures' }),
  }

  async run() {
    const { flags } = await this.parse(BackupCopy)
    const { runBackupCopy } = await import('../../src/entry/copy-and-prune.ts')
    return runBackupCopy(this, flags)
  }
}
