// `dcosctl frameworks cleanup`: frees what a removed framework left behind.

import { Flags } from '@oclif/core'
import { suggest } from '../../src/base/text/suggestion.ts'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { planAndRunFlags, runExitCodesHelp } from '../../src/cli/run-flags.ts'

export default class FrameworksCleanup extends BaseCommand {
  static override needs = 'mesos' as const
  static override summary = 'Delete what a removed framework left behind.'
  static override description =
    `Destroys its persistent volumes, frees the resources that are reserved for it, and deletes its znodes under \`/dcos-service-*\`. A backup is taken first; it contains the znodes, but not the data on the volumes.
Mesos can't tell whether a framework was removed for good: its scheduler may come back after a week. So you have to confirm it, with --reason. It is refused while the framework is connected, has tasks, or is still an app in Marathon.

${runExitCodesHelp}`
  static override examples = [
    { description: 'Find the name:', command: '<%= config.bin %> frameworks list' },
    {
      description: 'Show what would be deleted, without changing anything:',
      command: '<%= config.bin %> frameworks cleanup kafka --plan',
    },
    "<%= config.bin %> frameworks cleanup kafka --reason 'replaced by kafka-2 in October'",
  ]
  static override args = { name: stringArgumentWithoutStdin({ description: 'name of the framework', required: true }) }
  static override flags = {
    ...planAndRunFlags,
    reason: Flags.string({
      description: 'why it never comes back; recorded in the plan and the journal. Required without --plan',
    }),
    volume: Flags.string({
      description: "also destroy this volume, whose owner dcosctl can't tell; or `none`",
      helpValue: 'ID',
      multiple: true,
      multipleNonGreedy: true,
    }),
  }

  async run() {
    const { args, flags } = await this.parse(FrameworksCleanup)
    const { usageError } = await import('../../src/base/errors.ts')
    const { planFrameworkCleanup } = await import('../../src/operations/frameworks/plan-cleanup.ts')
    const { planAndRun } = await import('../../src/runs/plan-and-run.ts')
    if (!flags.plan && !flags.reason?.trim())
      throw usageError(
        `Only you know whether ${args.name} was removed for good.`,
        suggest`see what would be deleted:  dcosctl frameworks cleanup ${args.name} --plan`,
        suggest`say why it never comes back:  dcosctl frameworks cleanup ${args.name} --reason '…'`,
      )
    return planAndRun(this, flags, ctx => planFrameworkCleanup(ctx, args.name, flags.reason, flags.volume))
  }
}
