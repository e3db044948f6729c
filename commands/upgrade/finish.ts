// `dcosctl upgrade finish`: runs only the last step of an upgrade, serving the new bundle.
import { BaseCommand } from '../../src/cli/base-command.ts'
import { planAndRunFlags } from '../../src/cli/run-flags.ts'

export default class UpgradeFinish extends BaseCommand {
  static override needs = 'dcos' as const
  static override summary = 'Serve the prepared bundle to new nodes.'
  static override description =
    'An upgrade does this as its last step. Use this command if the upgrade is paused or was abandoned, and you have to install a node. All masters must run the bundle that `dcosctl upgrade prepare` generated.'
  static override examples = ['<%= config.bin %> upgrade finish --plan']
  static override flags = planAndRunFlags

  async run() {
    const { flags } = await this.parse(UpgradeFinish)
    const { runUpgradeFinish } = await import('../../src/entry/upgrade-bundle.ts')
    return runUpgradeFinish(this, flags)
  }
}
