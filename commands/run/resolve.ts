// `dcosctl run resolve`: records whether a step completed, as the operator says, when dcosctl can't find that out
// itself.

import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class RunResolve extends BaseCommand {
  static override summary = 'Tell a paused run whether an unclear step was completed, or let it repair the step.'
  static override description =
    "Needed when dcosctl can't find out by itself. Look at the node, answer, then continue with `dcosctl run resume`.\nIf an upgrade was cut off while it replaced packages, dcosctl can repair the node: --as repair."
  static override examples = [
    "<%= config.bin %> run resolve masters/m2/upgrade --as done --reason 'the version file says 2.2.1'",
    "<%= config.bin %> run resolve masters/m2/upgrade --as repair --reason 'm2 lost its power'",
  ]
  static override args = {
    part: stringArgumentWithoutStdin({ description: 'id of the step, as shown when the run paused', required: true }),
    run: stringArgumentWithoutStdin({ description: 'name of the run (default: the latest unfinished one)' }),
  }
  static override flags = {
    as: Flags.option({
      options: ['done', 'not-done', 'repair'] as const,
      description: 'whether the step was completed; or repair what it left, and try it again',
      required: true,
    })(),
    reason: Flags.string({ description: 'how you know; recorded in the journal', required: true }),
  }

  async run() {
    const { args, flags } = await this.parse(RunResolve)
    const { runResolve } = await import('../../src/entry/record-decisions.ts')
    return runResolve(this, args.run, args.part, flags)
  }
}
