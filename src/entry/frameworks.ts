// `frameworks upgrade` and `frameworks cleanup`.

import { usageError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { formatPackageList, listInstalledPackages, toPackageListJson } from '../operations/frameworks/list-packages.ts'
import { planFrameworkCleanup } from '../operations/frameworks/plan-cleanup.ts'
import { type PackageUpgradeFlags, planPackageUpgrade } from '../operations/frameworks/plan-upgrade.ts'
import { type PlanCommandFlags, planAndRun, type RunCommand } from '../runs/plan-and-run.ts'

export async function runFrameworksUpgrade(
  command: RunCommand,
  app: string | undefined,
  flags: PlanCommandFlags & PackageUpgradeFlags & { readonly dcos?: string | undefined },
) {
  if (app !== undefined) {
    if (flags.dcos !== undefined) throw usageError('--dcos only applies to the list. Leave it out, or the app.')
    return planAndRun(command, flags, ctx => planPackageUpgrade(ctx, app, flags))
  }
  if (flags.to || flags.options || flags.timeout || flags.accept || flags.confirm || flags.out || flags['expect-plan'])
    throw usageError('Say which app to upgrade.', suggest`see all packages:  dcosctl frameworks upgrade`)
  const packageList = await withCluster(flags, ctx => listInstalledPackages(ctx, flags.dcos))
  command.printResult(formatPackageList(packageList, command.hasColours()))
  return toPackageListJson(packageList)
}

export async function runFrameworksCleanup(
  command: RunCommand,
  name: string,
  flags: PlanCommandFlags & { readonly reason?: string | undefined; readonly volume?: readonly string[] | undefined },
) {
  if (!flags.plan && !flags.reason?.trim())
    throw usageError(
      `Only you know whether ${name} was removed for good.`,
      suggest`see what would be deleted:  dcosctl frameworks cleanup ${name} --plan`,
      suggest`say why it never comes back:  dcosctl frameworks cleanup ${name} --reason '…'`,
    )
  return planAndRun(command, flags, ctx => planFrameworkCleanup(ctx, name, flags.reason, flags.volume))
}
