// `dcosctl node list`: lists every master and agent with its state.
import { BaseCommand, exitList } from '../../src/cli/base-command.ts'

export default class NodeList extends BaseCommand {
  static override summary = 'List masters and agents with their version, state, leaders and used resources.'
  static override description =
    `An agent is \`not active\` while Mesos still waits for it, and \`unreachable\` once Mesos has given up on it.

${exitList({ CHECK_FAILED: 'the agents are missing, because no Mesos master leads' })}`
  static override examples = [
    '<%= config.bin %> node list',
    {
      description: 'In a script:',
      command: "<%= config.bin %> node list --json | jq '.nodes[] | {name, role, state}'",
    },
  ]

  async run() {
    const { flags } = await this.parse(NodeList)
    const { withWorld } = await import('../../src/cluster/open.ts')
    const { listMasters } = await import('../../src/operations/nodes/list-masters.ts')
    const { listAgents } = await import('../../src/operations/nodes/list-agents.ts')
    const { nodeTables } = await import('../../src/operations/nodes/node-tables.ts')
    const { because, DcosctlError } = await import('../../src/base/errors.ts')
    const { errorJson } = await import('../../src/cli/failure.ts')
    return withWorld(flags, async world => {
      const [masters, agents] = await Promise.allSettled([listMasters(world), listAgents(world)])
      if (masters.status === 'rejected') throw masters.reason
      const nodes = [...masters.value, ...(agents.status === 'fulfilled' ? agents.value : [])]
      this.answer(nodeTables(nodes, this.hasColours()))
      if (agents.status === 'fulfilled') return { cluster: world.file.cluster, nodes }
      const what = `The agents can't be listed: ${because(agents.reason)}.`
      const ending = new DcosctlError('CHECK_FAILED', { what, next: ['see what is wrong:  dcosctl check'] })
      this.showFailure(ending)
      return { cluster: world.file.cluster, nodes, ...errorJson(ending) }
    })
  }
}
