// `dcosctl frameworks upgrade`: lists packages, or upgrades one.
import { Flags } from '@oclif/core'
import { textArgument } from '../../src/cli/argument.ts'
import { BaseCommand } from '../../src/cli/base-command.ts'
import { acceptFlags, planRunFlags, runExits } from '../../src/cli/run-flags.ts'

export default class FrameworksUpgrade extends BaseCommand {
  static override summary = 'List installed packages, or upgrade one.'
  static override description =
    `Without APP, it lists the packages, the versions that each allows next, and whether DC/OS needs a newer one.
With APP, it shows what changes, takes a backup, deploys the new version with the options that are stored in the app, and waits until the service has replaced its tasks.

${runExits}`
  static override examples = [
    {
      description: 'See which packages are too old for the next DC/OS:',
      command: '<%= config.bin %> frameworks upgrade --dcos 2.2.1',
    },
    '<%= config.bin %> frameworks upgrade /kafka --plan',
    '<%= config.bin %> frameworks upgrade /kafka --to 2.9.0-2.4.0',
  ]
  static override args = { app: textArgument({ description: "id of the package's app in Marathon" }) }
  static override flags = {
    ...planRunFlags,
    dcos: Flags.string({ description: 'list what this DC/OS needs (default: the running one)', helpValue: 'VERSION' }),
    to: Flags.string({
      description: 'version of the package (default: the newest that it allows)',
      helpValue: 'VERSION',
    }),
    options: Flags.string({ description: 'JSON file with options that replace all stored ones', helpValue: 'FILE' }),
    timeout: Flags.string({
      description: "pause if the service's own plan takes longer (default: 1h)",
      helpValue: 'DURATION',
    }),
    ...acceptFlags(['undocumented-path']),
  }

  async run() {
    const { args, flags } = await this.parse(FrameworksUpgrade)
    const { wrongUsage } = await import('../../src/base/errors.ts')
    const { app } = args
    if (app !== undefined) {
      if (flags.dcos !== undefined) throw wrongUsage('--dcos only applies to the list. Leave it out, or the app.')
      const { planPackageUpgrade } = await import('../../src/operations/frameworks/plan-upgrade.ts')
      const { planAndRun } = await import('../../src/runs/plan-and-run.ts')
      return planAndRun(this, flags, world => planPackageUpgrade(world, app, flags))
    }
    if (flags.to || flags.options || flags.timeout || flags.accept || flags.confirm)
      throw wrongUsage('Say which app to upgrade.', 'see all packages:  dcosctl frameworks upgrade')
    const { withWorld } = await import('../../src/cluster/open.ts')
    const { listPackages, packagesText } = await import('../../src/operations/frameworks/list-packages.ts')
    const list = await withWorld(flags, world => listPackages(world, flags.dcos))
    this.answer(packagesText(list, this.hasColours()))
    return list
  }
}
