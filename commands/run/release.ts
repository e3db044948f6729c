// `dcosctl run release`: ends a hold, so that the upgrade includes the node again.

import { suggest } from '../../src/base/text/suggestion.ts'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class RunRelease extends BaseCommand {
  static override summary = 'Take a node off hold.'
  static override examples = ['<%= config.bin %> run release a17']
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name of the node, as in the plan', required: true }),
    run: stringArgumentWithoutStdin({ description: 'name of the run (default: the latest unfinished one)' }),
  }

  async run() {
    const { args, flags } = await this.parse(RunRelease)
    const { loadRunFromFlags } = await import('../../src/runs/find-run.ts')
    const { journalOperatorDecision } = await import('../../src/runs/record-decision.ts')
    const { createReleaseNodeHoldEvent } = await import('../../src/engine/operator-decisions.ts')
    const localRun = await loadRunFromFlags(flags, args.run)
    const releaseEvent = await journalOperatorDecision(localRun, (runState, operator) =>
      createReleaseNodeHoldEvent(runState, args.node, operator),
    )
    this.printResult(suggest`${args.node} is no longer on hold. Continue with:  dcosctl run resume`)
    return { run: localRun.run, ...releaseEvent }
  }
}
