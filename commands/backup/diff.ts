// `dcosctl backup diff`: compares two backups, or a backup with the running cluster.

import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { buildAgeIdentityFlag, buildStoreFlag, withIdentity } from '../../src/cli/run-flags.ts'

export default class BackupDiff extends BaseCommand {
  static override summary = 'Compare two backups, or a backup with the running cluster.'
  static override description =
    `Shows what changed in Marathon, Metronome and Mesos, then which znodes changed in ZooKeeper. Values of environment variables, commands and labels are never shown. Nothing is changed or stored.
With --json, the first line describes both sides, and each further line is one difference.`
  static override examples = [
    {
      description: 'What changed since this backup?',
      command: '<%= config.bin %> backup diff 2026-11-20T020000Z-7f3a',
    },
    {
      description: 'What changed in Marathon between two backups?',
      command: '<%= config.bin %> backup diff 2026-11-20T020000Z-7f3a 2026-11-21T020000Z-0c21 --path /marathon --all',
    },
    {
      description: 'List the deleted znodes:',
      command:
        '<%= config.bin %> backup diff 2026-11-20T020000Z-7f3a --json | jq -r \'select(.change == "deleted").path\'',
    },
  ]
  static override args = {
    before: stringArgumentWithoutStdin({ description: 'name of a backup, or "latest"', required: true }),
    after: stringArgumentWithoutStdin({
      description: 'name of a later backup, or "live" for the running cluster',
      default: 'live',
    }),
  }
  static override flags = {
    path: Flags.string({ description: 'compare only this znode and those below it', helpValue: 'PATH' }),
    all: Flags.boolean({ description: 'list every difference, not only the first few' }),
    stat: Flags.boolean({ description: 'also list znodes whose data is the same but whose version or time differs' }),
    ...buildAgeIdentityFlag(),
    'exit-code': Flags.boolean({ description: 'exit with 3 if there are differences' }),
    ...buildStoreFlag('the one that has it'),
  }

  async run(): Promise<undefined> {
    const { args, flags } = await this.parse(BackupDiff)
    const { runBackupDiff } = await import('../../src/entry/read-backups.ts')
    await runBackupDiff(this, [args.before, args.after], {
      ...withIdentity(flags),
      exitCode: flags['exit-code'],
      json: this.jsonEnabled(),
    })
  }
}
