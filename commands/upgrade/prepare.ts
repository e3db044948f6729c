// `dcosctl upgrade prepare`: generates the install bundle on the bootstrap host.

import { Flags } from '@oclif/core'
import { suggest } from '../../src/base/text/suggestion.ts'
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
    const { whoami } = await import('../../src/cli/whoami.ts')
    const { planOrRefuseOnce } = await import('../../src/runs/refuse-once.ts')
    const { withCluster } = await import('../../src/cluster/open.ts')
    const { showOrRunPlan } = await import('../../src/runs/plan-and-run.ts')
    const { listPreparedBundles } = await import('../../src/operations/upgrade/bundle/bootstrap-host.ts')
    const { planUpgradePrepare } = await import('../../src/operations/upgrade/bundle/plan-prepare.ts')
    return withCluster(flags, async ctx => {
      const plan = await planOrRefuseOnce(ctx.file.cluster.name, flags, flags =>
        planUpgradePrepare(ctx, flags, whoami().user),
      )
      const planOrRunResult = await showOrRunPlan(this, ctx, plan, flags)
      if (!('run' in planOrRunResult)) return planOrRunResult
      const preparedBundles = planOrRunResult.status === 'finished' ? await listPreparedBundles(ctx) : []
      const upgradeScriptUrl = preparedBundles.find(({ name }) => name === planOrRunResult.run)?.url ?? null
      // The script of the cluster file would win, if it is for the same version.
      const choice = ctx.file.upgrade.scriptUrl ? ['--script-url', upgradeScriptUrl ?? ''] : ['--to', flags.to]
      if (upgradeScriptUrl) this.printResult(suggest`Next:  dcosctl upgrade --plan ${choice}`)
      return { ...planOrRunResult, scriptUrl: upgradeScriptUrl }
    })
  }
}
