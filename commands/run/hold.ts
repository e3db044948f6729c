// `dcosctl run hold`: keeps one node out of a paused rollout until it is released.

import { Flags } from '@oclif/core'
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
    const { runHold } = await import('../../src/entry/record-decisions.ts')
    return runHold(this, args.run, args.node, flags)
  }
}
