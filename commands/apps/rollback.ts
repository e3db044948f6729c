// `dcosctl apps rollback`: returns an app to the version before an unfinished deployment.
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { buildAcceptRiskFlags, planAndRunFlags, runExitCodesHelp } from '../../src/cli/run-flags.ts'

export default class AppsRollback extends BaseCommand {
  static override needs = 'marathon' as const
  static override summary = 'Go back from an unfinished blue-green or canary deployment.'
  static override description =
    `Starts the old version again if it was stopped, and deletes the new one beside it. If the run of the deployment is paused, first end it with \`dcosctl run abandon\`.

${runExitCodesHelp}`
  static override examples = ['<%= config.bin %> apps rollback /shop/web']
  static override args = { id: stringArgumentWithoutStdin({ description: 'id of the app', required: true }) }
  static override flags = { ...planAndRunFlags, ...buildAcceptRiskFlags(['app-outage:NAME', 'lose-volumes']) }

  async run() {
    const { args, flags } = await this.parse(AppsRollback)
    const { runAppsRollback } = await import('../../src/entry/change-apps.ts')
    return runAppsRollback(this, args.id, flags)
  }
}
