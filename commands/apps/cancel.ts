// `dcosctl apps cancel`: ends a deployment that is stuck.
import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { buildAcceptRiskFlags, planAndRunFlags } from '../../src/cli/run-flags.ts'

export default class AppsCancel extends BaseCommand {
  static override needs = 'marathon' as const
  static override summary = 'Roll back or stop a deployment that is stuck.'
  static override description =
    'Marathon returns all apps of that deployment to their definitions from before it, and dcosctl waits until they run.'
  static override examples = ['<%= config.bin %> apps cancel /shop/web']
  static override args = {
    deployment: stringArgumentWithoutStdin({
      description: 'id of the deployment, or of an app that it changes',
      required: true,
    }),
  }
  static override flags = {
    ...planAndRunFlags,
    ...buildAcceptRiskFlags(['app-outage:NAME', 'lose-volumes']),
    stop: Flags.boolean({ description: 'only stop it, and keep the new definitions' }),
  }

  async run() {
    const { args, flags } = await this.parse(AppsCancel)
    const { runAppsCancel } = await import('../../src/entry/change-apps.ts')
    return runAppsCancel(this, args.deployment, flags)
  }
}
