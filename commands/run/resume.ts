// `dcosctl run resume`: continues a run where it stopped.
import { Flags } from '@oclif/core'
import { stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { progressAndConfirmFlags, windowFlag } from '../../src/cli/run-flags.ts'
import { DiagnosingCommand } from '../../src/health/diagnosing-command.ts'

export default class RunResume extends DiagnosingCommand {
  static override summary = 'Continue a paused or interrupted run.'
  static override description =
    'First starts everything again that the run had stopped. Completed steps are not repeated, steps still running on a node are followed to their end, and gates are checked again. A run keeps its --until; `--until none` lifts it.'
  static override examples = [
    '<%= config.bin %> run resume',
    {
      description: 'Let one gate pass although its check fails:',
      command:
        "<%= config.bin %> run resume --override masters/m2/node-is-well --reason 'clock_sync is known, ticket 4711'",
    },
  ]
  static override args = {
    run: stringArgumentWithoutStdin({ description: 'name of the run (default: the latest unfinished one)' }),
  }
  static override flags = {
    ...windowFlag,
    progress: progressAndConfirmFlags.progress,
    override: Flags.string({
      description:
        'accept what this gate has found, as `run show` lists it; or waive a hook that has no command (can be repeated)',
      helpValue: 'GATE',
      multiple: true,
      multipleNonGreedy: true,
      dependsOn: ['reason'],
    }),
    reason: Flags.string({ description: 'why you override it; recorded in the journal', dependsOn: ['override'] }),
  }

  async run() {
    const { args, flags } = await this.parse(RunResume)
    const { runResume } = await import('../../src/entry/change-runs.ts')
    return runResume(this, args.run, flags)
  }
}
