// `dcosctl frameworks upgrade`: lists packages, or upgrades one.

import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { buildAcceptRiskFlags, planAndRunFlags, runExitCodesHelp } from '../../src/cli/run-flags.ts'

export default class FrameworksUpgrade extends BaseCommand {
  static override needs = 'dcos' as const
  static override summary = 'List installed packages, or upgrade one.'
  static override description =
    `Without APP, it lists the packages, the versions that each allows next, and whether DC/OS needs a newer one.
With APP, it shows what changes, takes a backup, deploys the new version with the options that are stored in the app, and waits until the service has replaced its tasks.

${runExitCodesHelp}`
  static override examples = [
    {
      description: 'See which packages are too old for the next DC/OS:',
      command: '<%= config.bin %> frameworks upgrade --dcos 2.2.1',
    },
    '<%= config.bin %> frameworks upgrade /kafka --plan',
    '<%= config.bin %> frameworks upgrade /kafka --to 2.9.0-2.4.0',
  ]
  static override args = { app: stringArgumentWithoutStdin({ description: "id of the package's app in Marathon" }) }
  static override flags = {
    ...planAndRunFlags,
    dcos: Flags.string({ description: 'list what this DC/OS needs (default: the running one)', helpValue: 'VERSION' }),
    to: Flags.string({
      description: 'version of the package (default: the newest that the installed one can be upgraded to)',
      helpValue: 'VERSION',
    }),
    options: Flags.string({ description: 'JSON file with options that replace all stored ones', helpValue: 'FILE' }),
    timeout: Flags.string({
      description: "pause if the service's own plan takes longer (default: 1h)",
      helpValue: 'DURATION',
    }),
    ...buildAcceptRiskFlags(['undocumented-path', 'lose-volumes']),
  }

  async run() {
    const { args, flags } = await this.parse(FrameworksUpgrade)
    const { runFrameworksUpgrade } = await import('../../src/entry/frameworks.ts')
    return runFrameworksUpgrade(this, args.app, flags)
  }
}
