// `dcosctl apps diff`: compares app definitions in files, backups and the running cluster.

import { Args, Flags } from '@oclif/core'
import { BaseCommand } from '../../src/cli/base-command.ts'
import { buildAgeIdentityFlag, withIdentity } from '../../src/cli/run-flags.ts'

const sourceDescription = 'a file or folder, the name of a backup, "latest", or "live"'

export default class AppsDiff extends BaseCommand {
  static override needs = 'marathon' as const
  static override summary = 'Compare app definitions: files, backups and the running cluster.'
  static override description =
    'Shows which apps and which of their fields differ, never the values: they may be secrets.'
  static override examples = [
    { description: 'Does the cluster run what is in git?', command: '<%= config.bin %> apps diff live apps/' },
    { description: 'What has changed since the newest backup?', command: '<%= config.bin %> apps diff latest' },
  ]
  static override args = {
    before: Args.string({ description: sourceDescription, required: true }),
    after: Args.string({ description: sourceDescription, default: 'live' }),
  }
  static override flags = {
    ...buildAgeIdentityFlag(),
    'exit-code': Flags.boolean({ description: 'exit with 3 if there are differences' }),
  }

  async run() {
    const { args, flags } = await this.parse(AppsDiff)
    const { runAppsDiff } = await import('../../src/entry/read-apps.ts')
    return runAppsDiff(this, args.before, args.after, withIdentity(flags))
  }
}
