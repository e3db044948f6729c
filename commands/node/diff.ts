// `dcosctl node diff`: shows what has changed on a node since it was last healthy.
import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class NodeDiff extends BaseCommand {
  static override needs = 'shell' as const
  static override summary = 'Show what has changed on a node since it was last healthy.'
  static override description =
    'Compares units and their environment, listening ports, firewall rules, owners, mounts, limits and packages. Backups record these for masters, and runs for the nodes that they restart. If the record shows no change, the node is compared with a healthy peer.'
  static override examples = [
    '<%= config.bin %> node diff m1',
    { description: 'How does one agent differ from another?', command: '<%= config.bin %> node diff a2 --peer a1' },
  ]
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of a node', required: true }),
  }
  static override flags = {
    peer: Flags.string({ description: 'compare with this node as it is now', helpValue: 'NODE' }),
  }

  async run() {
    const { args, flags } = await this.parse(NodeDiff)
    const { runNodeDiff } = await import('../../src/entry/read-nodes.ts')
    return runNodeDiff(this, args.node, flags)
  }
}
