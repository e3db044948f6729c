// `dcosctl node configure`: changes keys of zoo.cfg without taking the ensemble down.
import { Flags } from '@oclif/core'
import { stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { planAndRunFlags, rolloutFlags, runExitCodesHelp } from '../../src/cli/run-flags.ts'
import { DiagnosingCommand } from '../../src/health/diagnosing-command.ts'

const repeatable = { multiple: true, multipleNonGreedy: true } as const

export default class NodeConfigure extends DiagnosingCommand {
  static override needs = 'member-hosts' as const
  static override summary = 'Change settings of ZooKeeper, without an outage.'
  static override description =
    `Tries the new settings on a copy of each server, and takes a backup. Then it edits zoo.cfg and restarts the members one at a time, the leader last. \`dcosctl run rollback RUN\` undoes the change.

${runExitCodesHelp}`
  static override examples = [
    '<%= config.bin %> node configure --members --set autopurge.purgeInterval=1 --plan',
    "<%= config.bin %> node configure zk2 --unset maxClientCnxns --reason 'like the others'",
  ]
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of a member; any number of them' }),
  }
  static override flags = {
    ...planAndRunFlags,
    ...rolloutFlags,
    members: Flags.boolean({ description: 'all members' }),
    set: Flags.string({
      description: 'give a key this value (can be repeated)',
      helpValue: 'KEY=VALUE',
      ...repeatable,
    }),
    unset: Flags.string({ description: 'remove a key (can be repeated)', helpValue: 'KEY', ...repeatable }),
    reason: Flags.string({ description: 'why; recorded in the plan and the journal (required, except with --plan)' }),
    accept: Flags.string({
      description: 'accept a risk that the plan names (can be repeated)',
      options: ['outage', 'other-release'],
      ...repeatable,
    }),
  }

  async run() {
    const { argv, flags } = await this.parse(NodeConfigure)
    const { runNodeConfigure } = await import('../../src/entry/change-nodes.ts')
    return runNodeConfigure(this, { ...flags, names: argv.map(String), masters: flags.members })
  }
}
