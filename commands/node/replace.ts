// `dcosctl node replace`: puts another machine in the place of a member.
import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { membershipFlags, newMachineFlags, runExitCodesHelp } from '../../src/cli/run-flags.ts'

export default class NodeReplace extends BaseCommand {
  static override needs = 'member-hosts' as const
  static override summary = 'Replace a server of a ZooKeeper ensemble.'
  static override description =
    `Without --with, an empty machine at the old address takes its place: no other server restarts, and clients keep their connection string. With --with, that machine is added in the same role, and the old one is removed.

${runExitCodesHelp}`
  static override examples = [
    "<%= config.bin %> node replace zk2 --reason 'dead disk'",
    '<%= config.bin %> node replace zk2 --with zk4.example.com --plan',
  ]
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of the member', required: true }),
  }
  static override flags = {
    ...membershipFlags,
    ...newMachineFlags,
    with: Flags.string({ description: 'the new machine (default: the one at the old address)', helpValue: 'HOST' }),
  }

  async run() {
    const { args, flags } = await this.parse(NodeReplace)
    const { changeMembership } = await import('../../src/entry/change-members.ts')
    return changeMembership(this, { ...flags, add: [flags.with ?? args.node], remove: [args.node] })
  }
}
