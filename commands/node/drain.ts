// `dcosctl node drain`: ends all tasks on agents, so that their machines can be worked on.
import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { buildAcceptRiskFlags, planAndRunFlags, runExitCodesHelp, serviceRisks } from '../../src/cli/run-flags.ts'

export default class NodeDrain extends BaseCommand {
  static override needs = 'mesos' as const
  static override summary = 'End all tasks on agents, and keep new ones away.'
  static override description =
    `First shows which tasks end, and how many instances of each app keep running. Then drains one agent at a time and waits until its apps run on others. The agents stay drained, also after a restart, until you activate them.
If a task doesn't end, the run pauses and says why; \`dcosctl run resume\` goes on waiting. Needs Mesos 1.9 (DC/OS 2.0).

${runExitCodesHelp}`
  static override examples = [
    { description: 'Show which tasks would end:', command: '<%= config.bin %> node drain a1 --plan' },
    {
      description: 'Give each task at most five minutes to end by itself:',
      command: "<%= config.bin %> node drain a1 a2 --grace 5m --reason 'new disks'",
    },
    { description: 'Afterwards:', command: '<%= config.bin %> node activate a1 a2' },
  ]
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({
      description: 'name or address of an agent; any number of them',
      required: true,
    }),
  }
  static override flags = {
    ...planAndRunFlags,
    grace: Flags.string({
      description:
        'give each task at most this long to end by itself (default: as long as it asks for); some executors ignore it',
      helpValue: 'TIME',
    }),
    accept: buildAcceptRiskFlags([...serviceRisks, 'lose-volumes']).accept,
    reason: Flags.string({ description: 'why; recorded in the plan and the journal' }),
  }

  async run() {
    const { argv, flags } = await this.parse(NodeDrain)
    const { runNodeDrain } = await import('../../src/entry/change-nodes.ts')
    return runNodeDrain(this, { ...flags, names: argv.map(String) })
  }
}
