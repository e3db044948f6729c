// `dcosctl upgrade prepare`: generates the install bundle on the bootstrap host.

import { Flags } from '@oclif/core'
import { BaseCommand } from '../../src/cli/base-command.ts'
import { buildAcceptRiskFlags, planAndRunFlags } from '../../src/cli/run-flags.ts'

export default class UpgradePrepare extends BaseCommand {
  static override needs = 'dcos' as const
  static override summary = 'Validate config.yaml and generate the install bundle.'
  static override description =
    `Checks the upgrade path, the nodes and your changes to config.yaml. Then it runs the installer of DC/OS on the bootstrap host of the cluster file, on a copy of genconf. No node is changed, and new nodes get the old version until \`dcosctl upgrade\` has finished.

Exits with 10 or 11 if it is refused, and with 4 if the installer fails.`
  static override examples = [
    {
      description: 'Check everything and read the release notes, without changing anything:',
      command: '<%= config.bin %> upgrade prepare --to 2.2.1 --installer /srv/2.2.1.sh --plan',
    },
  ]
  static override flags = {
    ...planAndRunFlags,
    to: Flags.string({ description: 'the version that the installer must have', helpValue: 'VERSION', required: true }),
    installer: Flags.string({
      description: 'path of dcos_generate_config.sh on the bootstrap host',
      helpValue: 'PATH',
      required: true,
    }),
    ...buildAcceptRiskFlags(),
  }

  async run() {
    const { flags } = await this.parse(UpgradePrepare)
    const { runUpgradePrepare } = await import('../../src/entry/upgrade-bundle.ts')
    return runUpgradePrepare(this, flags)
  }
}
