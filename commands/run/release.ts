// `dcosctl run release`: ends a hold, so that the upgrade includes the node again.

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
    const { runRelease } = await import('../../src/entry/record-decisions.ts')
    return runRelease(this, args.run, args.node, flags)
  }
}
