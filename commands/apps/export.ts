// `dcosctl apps export`: writes each app to its own file, ready for git.
import { Args, Flags } from '@oclif/core'
import { BaseCommand } from '../../src/cli/base-command.ts'

export default class AppsExport extends BaseCommand {
  static override needs = 'marathon' as const
  static override summary = 'Write every Marathon app and pod to a file of its own.'
  static override description =
    'Leaves out defaults and everything that Marathon changes by itself, so the same app always gives the same file. Files of deleted apps stay. Definitions can hold secrets: check them before you commit, with `dcosctl apps lint`.'
  static override examples = [
    '<%= config.bin %> apps export apps/',
    { description: 'Only the apps of one group:', command: '<%= config.bin %> apps export apps/ --group /shop' },
  ]
  static override args = { folder: Args.string({ description: 'where to write the files', required: true }) }
  static override flags = {
    group: Flags.string({ description: 'write only the apps of this group', default: '/', helpValue: '/GROUP' }),
  }

  async run() {
    const { args, flags } = await this.parse(AppsExport)
    const { runAppsExport } = await import('../../src/entry/read-apps.ts')
    return runAppsExport(this, args.folder, flags)
  }
}
