// `dcosctl node list`: lists every master and agent with its state.
import { BaseCommand, formatExitCodeHelp } from '../../src/cli/base-command.ts'

export default class NodeList extends BaseCommand {
  static override needs = 'mesos' as const
  static override summary = 'List masters and agents with their version, state, leaders and used resources.'
  static override description =
    `An agent is \`not active\` while Mesos still waits for it, and \`unreachable\` once Mesos has given up on it.

${formatExitCodeHelp({ CHECK_FAILED: 'the agents are missing, because no Mesos master leads' })}`
  static override examples = [
    '<%= config.bin %> node list',
    {
      description: 'In a script:',
      command: "<%= config.bin %> node list --json | jq '.nodes[] | {name, role, state}'",
    },
  ]

  async run() {
    const { flags } = await this.parse(NodeList)
    const { runNodeList } = await import('../../src/entry/read-nodes.ts')
    return runNodeList(this, flags)
  }
}
