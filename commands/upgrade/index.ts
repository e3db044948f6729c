// `dcosctl upgrade`: plans, shows or runs a rolling upgrade in place.

import { Flags } from '@oclif/core'
import { stringArgumentWithoutStdin } from '../../src/cli/argument.ts'
import {
  buildAcceptRiskFlags,
  listExplicitFlags,
  progressAndConfirmFlags,
  runExitCodesHelp,
  showOrSavePlanFlags,
} from '../../src/cli/run-flags.ts'
import { DiagnosingCommand } from '../../src/health/diagnosing-command.ts'

export default class Upgrade extends DiagnosingCommand {
  static override needs = 'dcos' as const
  static override summary = 'Upgrade DC/OS: masters one at a time, then the agents.'
  static override description =
    `Run it with --plan first to see every step. The upgrade takes a backup, checks each node before moving on, and pauses if anything is unhealthy. It then tells you why and what to do; \`dcosctl run resume\` continues it.
The versions come from the node upgrade script that \`dcosctl upgrade prepare\` or you generated on the bootstrap node. A script for the version that is running installs your new config.yaml.

${runExitCodesHelp}`
  static override examples = [
    {
      description: 'Show the plan, and save it for the change ticket:',
      command: '<%= config.bin %> upgrade --plan --out plan.json',
    },
    {
      description: 'Try it on every node, days before, without stopping anything:',
      command: '<%= config.bin %> upgrade --rehearse',
    },
    { description: 'Run the saved plan:', command: '<%= config.bin %> upgrade plan.json' },
    {
      description: 'Run it from a script, without a prompt:',
      command: '<%= config.bin %> upgrade plan.json --confirm orchard',
    },
  ]
  static override args = {
    planfile: stringArgumentWithoutStdin({ description: 'plan file saved with --out (default: make a new plan)' }),
  }
  static override usage = [
    'upgrade [--script-url URL] [--plan [--out FILE]]',
    'upgrade --rehearse [--script-url URL] [--plan]',
    'upgrade PLANFILE [--confirm CLUSTER]',
  ]
  static override flags = {
    ...progressAndConfirmFlags,
    ...showOrSavePlanFlags,
    rehearse: Flags.boolean({
      description: 'run a harmless step on every node, and list all problems (exit 3); stops nothing',
      exclusive: ['out', 'accept'],
    }),
    to: Flags.string({ description: 'fail if the script upgrades to any other version', helpValue: 'VERSION' }),
    'script-url': Flags.string({
      description: 'URL of the node upgrade script (default: upgrade.scriptUrl in the cluster file)',
      helpValue: 'URL',
    }),
    ...buildAcceptRiskFlags(['undocumented-path', 'single-master-outage']),
  }

  async run() {
    const { args, flags, metadata } = await this.parse(Upgrade)
    const { withCluster } = await import('../../src/cluster/open.ts')
    const { planUpgradeRehearsal, planUpgrade } = await import('../../src/operations/upgrade/plan.ts')
    const { replanAndCompare, readSavedPlanForCommand } = await import('../../src/runs/saved-plan.ts')
    const { showOrRunPlan } = await import('../../src/runs/plan-and-run.ts')
    const { ensureSigningKey } = await import('../../src/backup/create/signature-notes.ts')
    const { findUpgradeBlockers, describeUpgradeReadiness } = await import('../../src/runs/before-upgrade.ts')
    const { whoami } = await import('../../src/cli/whoami.ts')
    const { refuseWhileRunIsActiveOrPaused } = await import('../../src/cluster/lock/session.ts')
    const { retryAfterReleasingStaleLock } = await import('../../src/runs/stale-locks.ts')
    const { assertValidRecipients } = await import('../../src/cluster/config/age-recipient.ts')

    const saved =
      args.planfile && (await readSavedPlanForCommand(args.planfile, 'upgrade', listExplicitFlags(flags, metadata)))
    return withCluster(flags, async ctx => {
      assertValidRecipients(ctx.file)
      if (!flags.plan) await retryAfterReleasingStaleLock(ctx, () => refuseWhileRunIsActiveOrPaused(ctx))
      const options = { ...flags, scriptUrl: flags['script-url'] }
      if (flags.rehearse) {
        const plan = await planUpgradeRehearsal(ctx, options)
        const { runUpgradeRehearsal } = await import('../../src/runs/run-rehearsal.ts')
        if (flags.plan) return showOrRunPlan(this, ctx, plan, flags)
        const report = await runUpgradeRehearsal(ctx, plan, flags)
        if (report.error) this.printResult(report.text)
        return this.report(report)
      }
      const plan = saved ? await replanAndCompare(ctx, saved) : await planUpgrade(ctx, options, whoami().user)
      const hasWork = plan.estimates?.some(({ nodes }) => nodes > 0)
      if (flags.plan && hasWork && !this.jsonEnabled())
        this.printResult(`${describeUpgradeReadiness(await findUpgradeBlockers(plan, ctx))}\n\n`)
      return showOrRunPlan(this, ctx, plan, flags, () => ensureSigningKey(ctx, this.printNote))
    })
  }
}
