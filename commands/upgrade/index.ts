// `dcosctl upgrade`: plans, shows or runs a rolling upgrade in place.

import { Flags } from '@oclif/core'
import { textArgument } from '../../src/cli/argument.ts'
import { BaseCommand } from '../../src/cli/base-command.ts'
import { acceptFlags, givenFlags, planFileFlags, runExits, runFlags } from '../../src/cli/run-flags.ts'

export default class Upgrade extends BaseCommand {
  static override summary = 'Upgrade DC/OS: masters one at a time, then the agents.'
  static override description =
    `Run it with --plan first to see every step. The upgrade takes a backup, checks each node before moving on, and pauses if anything is unhealthy. It then tells you why and what to do; \`dcosctl run resume\` continues it.
The versions come from the node upgrade script that \`dcosctl upgrade prepare\` or you generated on the bootstrap node. A script for the version that is running installs your new config.yaml.

${runExits}`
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
    planfile: textArgument({ description: 'plan file saved with --out (default: make a new plan)' }),
  }
  static override usage = [
    'upgrade [--script-url URL] [--plan [--out FILE]]',
    'upgrade --rehearse [--script-url URL] [--plan]',
    'upgrade PLANFILE [--confirm CLUSTER]',
  ]
  static override flags = {
    ...runFlags,
    ...planFileFlags,
    rehearse: Flags.boolean({
      description: 'run a harmless step on every node, and list all problems (exit 3); stops nothing',
      exclusive: ['out', 'accept'],
    }),
    to: Flags.string({ description: 'fail if the script upgrades to any other version', helpValue: 'VERSION' }),
    'script-url': Flags.string({
      description: 'URL of the node upgrade script (default: upgrade.scriptUrl in the cluster file)',
      helpValue: 'URL',
    }),
    ...acceptFlags(['undocumented-path', 'single-master-outage']),
  }

  async run() {
    const { args, flags, metadata } = await this.parse(Upgrade)
    const { withWorld } = await import('../../src/cluster/open.ts')
    const { planRehearsal, planUpgrade } = await import('../../src/operations/upgrade/plan.ts')
    const { planAgain, readSavedPlan } = await import('../../src/runs/saved-plan.ts')
    const { showOrRun } = await import('../../src/runs/plan-and-run.ts')
    const { prepareSignature } = await import('../../src/backup/create/signature-notes.ts')
    const { obstaclesTo, sayReadiness } = await import('../../src/runs/before-upgrade.ts')
    const { whoami } = await import('../../src/cli/whoami.ts')
    const { refuseWhileLocked } = await import('../../src/cluster/lock/session.ts')
    const { releasingLeftovers } = await import('../../src/runs/own-leftovers.ts')
    const { requireRecipients } = await import('../../src/cluster/config/age-recipient.ts')

    const saved = args.planfile && (await readSavedPlan(args.planfile, 'upgrade', givenFlags(flags, metadata)))
    return withWorld(flags, async world => {
      requireRecipients(world.file)
      if (!flags.plan) await releasingLeftovers(world, () => refuseWhileLocked(world))
      const options = { ...flags, scriptUrl: flags['script-url'] }
      if (flags.rehearse) {
        const plan = await planRehearsal(world, options)
        const { runRehearsal } = await import('../../src/runs/run-rehearsal.ts')
        if (flags.plan) return showOrRun(this, world, plan, flags)
        const report = await runRehearsal(world, plan, flags)
        if (report.ending) this.answer(report.text)
        return this.report(report)
      }
      const plan = saved ? await planAgain(world, saved) : await planUpgrade(world, options, whoami().user)
      const hasWork = plan.estimates?.some(({ nodes }) => nodes > 0)
      if (flags.plan && hasWork && !this.jsonEnabled())
        this.answer(`${sayReadiness(await obstaclesTo(plan, world))}\n\n`)
      return showOrRun(this, world, plan, flags, () => prepareSignature(world, this.tell))
    })
  }
}
