// `dcosctl run hold`: keeps one node out of a paused rollout until it is released.

import { Flags } from '@oclif/core'
import { suggest } from '../../src/base/text/suggestion.ts'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class RunHold extends BaseCommand {
  static override summary = 'Keep a node out of a paused rollout until you release it.'
  static override description =
    'The run continues with the other nodes and then pauses again until you release this one.'
  static override examples = ["<%= config.bin %> run hold a17 --reason 'its disk is being replaced'"]
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name of the node, as in the plan', required: true }),
    run: stringArgumentWithoutStdin({ description: 'name of the run (default: the latest unfinished one)' }),
  }
  static override flags = {
    reason: Flags.string({ description: 'why; recorded in the journal', required: true }),
  }

  async run() {
    const { args, flags } = await this.parse(RunHold)
    const { loadRunFromFlags } = await import('../../src/runs/find-run.ts')
    const { journalOperatorDecision } = await import('../../src/runs/record-decision.ts')
    const { createHoldNodeEvent } = await import('../../src/engine/operator-decisions.ts')
    const localRun = await loadRunFromFlags(flags, args.run)
    const holdEvent = await journalOperatorDecision(localRun, (runState, operator) =>
      createHoldNodeEvent(runState, args.node, operator, flags.reason),
    )
    this.printResult(
      [
        suggest`${args.node} is on hold. Continue with the other nodes:  dcosctl run resume`,
        suggest`When it is ready:  dcosctl run release ${args.node}`,
      ].join('\n'),
    )
    return { run: localRun.run, ...holdEvent }
  }
}
