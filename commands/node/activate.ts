// `dcosctl node activate`: lets tasks start again on agents that were drained.
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { buildAcceptRiskFlags, planAndRunFlags, runExitCodesHelp } from '../../src/cli/run-flags.ts'

export default class NodeActivate extends BaseCommand {
  static override needs = 'mesos' as const
  static override summary = 'Let tasks start again on agents that were drained or deactivated.'
  static override description =
    `Switch the machine on first: Mesos has to list the agent. While an agent is still draining, it can't be activated. If a scheduler would then destroy a persistent volume that it does not know, that needs --accept lose-volumes.

${runExitCodesHelp}`
  static override examples = ['<%= config.bin %> node activate a1']
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({
      description: 'name or address of an agent; any number of them',
      required: true,
    }),
  }
  static override flags = { ...planAndRunFlags, ...buildAcceptRiskFlags(['lose-volumes']) }

  async run() {
    const { argv, flags } = await this.parse(NodeActivate)
    const { runNodeActivate } = await import('../../src/entry/change-nodes.ts')
    return runNodeActivate(this, argv.map(String), flags)
  }
}
