// `dcosctl frameworks upgrade`: lists packages, or upgrades one.

import { Flags } from '@oclif/core'
import { suggest } from '../../src/base/text/suggestion.ts'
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
    ...buildAcceptRiskFlags(['undocumented-path']),
  }

  async run() {
    const { args, flags } = await this.parse(FrameworksUpgrade)
    const { usageError } = await import('../../src/base/errors.ts')
    const { app } = args
    if (app !== undefined) {
      if (flags.dcos !== undefined) throw usageError('--dcos only applies to the list. Leave it out, or the app.')
      const { planPackageUpgrade } = await import('../../src/operations/frameworks/plan-upgrade.ts')
      const { planAndRun } = await import('../../src/runs/plan-and-run.ts')
      return planAndRun(this, flags, ctx => planPackageUpgrade(ctx, app, flags))
    }
    if (
      flags.to ||
      flags.options ||
      flags.timeout ||
      flags.accept ||
      flags.confirm ||
      flags.out ||
      flags['expect-plan']
    )
      throw usageError('Say which app to upgrade.', suggest`see all packages:  dcosctl frameworks upgrade`)
    const { withCluster } = await import('../../src/cluster/open.ts')
    const { listInstalledPackages, formatPackageList } = await import(
      '../../src/operations/frameworks/list-packages.ts'
    )
    const packageList = await withCluster(flags, ctx => listInstalledPackages(ctx, flags.dcos))
    this.printResult(formatPackageList(packageList, this.hasColours()))
    return packageList
  }
}
