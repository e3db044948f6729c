// `dcosctl node list`: lists every master and agent with its state.
import { suggest } from '../../src/base/text/suggestion.ts'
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
    const { withCluster } = await import('../../src/cluster/open.ts')
    const { listMasters } = await import('../../src/operations/nodes/list-masters.ts')
    const { listAgents } = await import('../../src/operations/nodes/list-agents.ts')
    const { formatNodeTables } = await import('../../src/operations/nodes/node-tables.ts')
    const { errorMessage, DcosctlError } = await import('../../src/base/errors.ts')
    const { toErrorJson } = await import('../../src/cli/failure.ts')
    return withCluster(flags, async ctx => {
      const [mastersResult, agentsResult] = await Promise.allSettled([listMasters(ctx), listAgents(ctx)])
      if (mastersResult.status === 'rejected') throw mastersResult.reason
      const nodes = [...mastersResult.value, ...(agentsResult.status === 'fulfilled' ? agentsResult.value : [])]
      this.printResult(formatNodeTables(nodes, this.hasColours()))
      if (agentsResult.status === 'fulfilled') return { cluster: ctx.file.cluster, nodes }
      const what = `The agents can't be listed: ${errorMessage(agentsResult.reason)}.`
      const error = new DcosctlError('CHECK_FAILED', { what, next: [suggest`see what is wrong:  dcosctl check`] })
      this.showFailure(error)
      return { cluster: ctx.file.cluster, nodes, ...toErrorJson(error) }
    })
  }
}
