// `dcosctl recover`: brings a cluster back after its masters were lost.

import { Flags } from '@oclif/core'
import { stringArgumentWithoutStdin } from '../src/cli/base-command.ts'
import {
  applicationFlags,
  buildAcceptRiskFlags,
  buildAgeIdentityFlag,
  buildStoreFlag,
  planAndRunFlags,
  runExitCodesHelp,
  withIdentity,
} from '../src/cli/run-flags.ts'
import { DiagnosingCommand } from '../src/health/diagnosing-command.ts'

export default class Recover extends DiagnosingCommand {
  static override needs = 'dcos' as const
  static override summary = 'Bring the cluster back after losing most or all masters.'
  static override description =
    `Installs the backup's version of DC/OS on empty or newly installed masters. Puts back the cluster id, the masters' own files, ZooKeeper, the replicated logs, etcd and the users, and waits for the agents. Tasks keep running, and nothing is deleted on the masters.
If a master has survived, its newer data is used. With the backup from before an upgrade, it returns the masters to the old version, as long as no agent is upgraded. See "Disaster recovery" in the manual.

${runExitCodesHelp}`
  static override examples = [
    {
      description: 'Show what would come back on new, empty machines:',
      command: "<%= config.bin %> recover latest --accept empty-machine --reason 'fire' --plan",
    },
    {
      description: 'Recover on machines with other addresses:',
      command: '<%= config.bin %> recover latest --new-address m1=10.0.5.11,m2=10.0.5.12,m3=10.0.5.13',
    },
    {
      description: 'Go back after an upgrade that failed on the masters:',
      command: "<%= config.bin %> recover 2026-11-20T020000Z-7f3a --accept lose-newer-data --reason 'failed upgrade'",
    },
  ]
  static override args = {
    backup: stringArgumentWithoutStdin({ description: 'name of a backup, or "latest"', required: true }),
  }
  static override flags = {
    ...planAndRunFlags,
    fingerprint: Flags.string({
      description: "of a master's new host key (can be repeated; default: ask for it)",
      helpValue: 'SHA256:…',
      multiple: true,
      multipleNonGreedy: true,
      exclusive: ['plan'],
    }),
    'new-address': Flags.string({
      description: 'new address of a master; dcosctl saves it in the cluster file (can be repeated)',
      helpValue: 'NAME=ADDRESS',
      multiple: true,
      multipleNonGreedy: true,
    }),
    'script-url': Flags.string({
      description: "where dcos_install.sh is served (default: where the backup's masters were installed from)",
      helpValue: 'URL',
    }),
    ...buildAgeIdentityFlag(),
    ...buildStoreFlag('the one that has it'),
    ...applicationFlags,
    ...buildAcceptRiskFlags(),
  }

  async run() {
    const { args, flags } = await this.parse(Recover)
    const { runRecovery } = await import('../src/entry/recover.ts')
    return runRecovery(this, args.backup, withIdentity(flags))
  }
}
