// `dcosctl node restart`: restarts DC/OS on nodes without taking the cluster down.
import { Flags } from '@oclif/core'
import { stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import {
  onlyForDcos,
  planFlags,
  progressAndConfirmFlags,
  rolloutFlags,
  runExitCodesHelp,
  serviceRisks,
  toRiskOptions,
} from '../../src/cli/run-flags.ts'
import { DiagnosingCommand } from '../../src/health/diagnosing-command.ts'

export default class NodeRestart extends DiagnosingCommand {
  static override needs = 'shell' as const
  static override summary = 'Restart DC/OS or ZooKeeper on nodes, without an outage.'
  static override description =
    `Restarts the DC/OS services, not the machine. Masters go one at a time, leaders last. Of the agents, no more are down at once than \`upgrade.agents.atMost\` in the cluster file. The plan names any task that would end.
The members of an ensemble go one at a time: observers, followers, the leader last.
After each node the same checks as during an upgrade have to pass. If one doesn't, the run pauses; \`dcosctl run resume\` continues it.

${runExitCodesHelp}`
  static override examples = [
    {
      description: 'Show the order, without changing anything:',
      command: '<%= config.bin %> node restart --masters --plan',
    },
    "<%= config.bin %> node restart a1 a2 --reason 'more memory for Mesos'",
    "<%= config.bin %> node restart --members --reason 'new certificates'",
  ]
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of a node; any number of them' }),
  }
  static override flags = {
    ...rolloutFlags,
    ...progressAndConfirmFlags,
    masters: Flags.boolean({ description: 'all masters; in an ensemble: --members', aliases: ['members'] }),
    agents: Flags.boolean({ ...onlyForDcos, description: 'all agents that Mesos lists' }),
    service: Flags.option({
      options: ['zookeeper', 'mesos', 'marathon', 'agent'] as const,
      description: 'only this service on one node, and only if it does not answer',
    })(),
    'install-command': Flags.string({
      description: 'run this as root on each member of an ensemble while its ZooKeeper is stopped',
      helpValue: 'COMMAND',
    }),
    reason: Flags.string({
      description: 'why; recorded in the plan and the journal (required, except with --plan or --service)',
    }),
    ...planFlags,
    accept: Flags.string({
      description: 'accept a risk; the plan or the error message tells you its name (can be repeated)',
      options: toRiskOptions([
        'single-master-outage',
        'outage',
        ...serviceRisks,
        'later-task-loss',
        'connected-clients',
        'anonymous-volumes',
        'other-release',
      ]),
      multiple: true,
      multipleNonGreedy: true,
    }),
  }

  async run() {
    const { argv, flags } = await this.parse(NodeRestart)
    const { runNodeRestart } = await import('../../src/entry/change-nodes.ts')
    return runNodeRestart(this, { ...flags, names: argv.map(String), installCommand: flags['install-command'] })
  }
}
