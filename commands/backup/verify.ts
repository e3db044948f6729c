// `dcosctl backup verify`: checks that a backup is intact, and shows what it can restore.

import { Flags } from '@oclif/core'
import { BaseCommand, formatExitCodeHelp, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { buildAgeIdentityFlag, buildStoreFlag, withIdentity } from '../../src/cli/run-flags.ts'

export default class BackupVerify extends BaseCommand {
  static override summary = 'Verify that a backup is intact, and show what it can restore.'
  static override description = `There are four levels. Each includes the ones above it:
  stored   every byte is as it was written
  decoded  every file is valid, checksums included (default)
  opened   decrypted and loaded: ZooKeeper's state matches the manifest (--open)
  drilled  a scratch ZooKeeper serves every znode (--drill)

Where etcd is installed, a drill also loads its keys into a scratch etcd. The result is saved in the store, and \`dcosctl backup list\` shows it.

${formatExitCodeHelp({ CHECK_FAILED: 'it is damaged, below the level that you asked for, or there is no backup' })}`
  static override examples = [
    '<%= config.bin %> backup verify',
    {
      description: 'Check the stored bytes only, which needs no key:',
      command: '<%= config.bin %> backup verify 2026-11-20T020000Z-7f3a --level stored',
    },
    {
      description: 'Start a scratch ZooKeeper from the newest backup, on this host:',
      command: '<%= config.bin %> backup verify --drill',
    },
    {
      description: "The same on a master, with the master's own Java and ZooKeeper:",
      command: '<%= config.bin %> backup verify --drill-on m3',
    },
    {
      description: 'Open as many backups as fit into two hours:',
      command: '<%= config.bin %> backup verify --open --all --within 2h --age-identity age.key',
    },
  ]
  static override args = {
    backup: stringArgumentWithoutStdin({ description: 'name of the backup (default: the newest)' }),
  }
  static override flags = {
    level: Flags.option({
      options: ['stored', 'decoded'] as const,
      description: 'how thoroughly to check, see below',
      default: 'decoded' as const,
    })(),
    open: Flags.boolean({ description: "rebuild ZooKeeper's state and compare it with the manifest" }),
    drill: Flags.boolean({ description: 'start a scratch ZooKeeper from the backup on this host' }),
    'drill-on': Flags.string({
      description: 'start the scratch ZooKeeper on this master instead, next to the real one',
      helpValue: 'MASTER',
    }),
    'zookeeper-home': Flags.string({
      description: "folder with ZooKeeper's jars (default: where DC/OS and Debian install them)",
      helpValue: 'DIR',
    }),
    ...buildAgeIdentityFlag(),
    all: Flags.boolean({ description: 'verify every backup, starting with those not verified for longest' }),
    within: Flags.string({
      description: "with --all: after this time, don't start verifying another backup",
      helpValue: '2h',
      dependsOn: ['all'],
    }),
    'no-record': Flags.boolean({ description: "don't save the result in the store" }),
    ...buildStoreFlag('all'),
  }

  protected override readonly isQuietWithoutTerminal = true

  async run() {
    const { args, flags, metadata } = await this.parse(BackupVerify)
    const { runBackupVerify } = await import('../../src/entry/read-backups.ts')
    return runBackupVerify(this, args.backup, {
      ...withIdentity(flags),
      isLevelGiven: !metadata.flags.level?.setFromDefault,
    })
  }
}
