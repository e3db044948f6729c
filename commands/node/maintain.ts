// `dcosctl node maintain`: patches and reboots hosts without taking the cluster down.
import { Flags } from '@oclif/core'
import { stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import {
  onlyForDcos,
  planAndRunFlags,
  rolloutFlags,
  runExitCodesHelp,
  serviceRisks,
  toRiskOptions,
} from '../../src/cli/run-flags.ts'
import { DiagnosingCommand } from '../../src/health/diagnosing-command.ts'

export default class NodeMaintain extends DiagnosingCommand {
  static override needs = 'shell' as const
  static override summary = 'Patch and reboot hosts, without an outage.'
  static override description =
    `Goes node by node, in the order and with the checks of an upgrade. It drains an agent, or stops the ZooKeeper of a master or member after a backup. Then it runs your command as root, reboots, and waits until the node serves again.
A node whose command fails is not rebooted. The run then pauses, and \`dcosctl run resume\` continues it.

${runExitCodesHelp}`
  static override examples = [
    "<%= config.bin %> node maintain --agents --command 'yum -y update' --reboot if-needed --plan",
    "<%= config.bin %> node maintain --masters --reboot always --until 05:00Z --reason 'new kernel'",
  ]
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of a node; any number of them' }),
  }
  static override flags = {
    ...planAndRunFlags,
    ...rolloutFlags,
    masters: Flags.boolean({ description: 'all masters; in an ensemble: --members', aliases: ['members'] }),
    agents: Flags.boolean({ ...onlyForDcos, description: 'all agents that Mesos lists' }),
    command: Flags.string({ description: 'run this as root on each node', helpValue: 'COMMAND' }),
    reboot: Flags.option({
      options: ['always', 'if-needed', 'never'] as const,
      default: 'never' as const,
      description: 'when to reboot a node',
    })(),
    'keep-tasks': Flags.boolean({ ...onlyForDcos, description: "don't drain the agents; only without a reboot" }),
    reason: Flags.string({ description: 'why; recorded in the plan and the journal (required, except with --plan)' }),
    accept: Flags.string({
      description: 'accept a risk; the plan or the error message tells you its name (can be repeated)',
      options: toRiskOptions([...serviceRisks, 'single-master-outage', 'outage', 'anonymous-volumes', 'other-release']),
      multiple: true,
      multipleNonGreedy: true,
    }),
  }

  async run() {
    const { argv, flags } = await this.parse(NodeMaintain)
    const { runNodeMaintain } = await import('../../src/entry/change-nodes.ts')
    return runNodeMaintain(this, { ...flags, names: argv.map(String), keepsTasks: flags['keep-tasks'] })
  }
}
