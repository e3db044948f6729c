// `dcosctl node trust`: replaces the host key of a node that was reinstalled.

import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class NodeTrust extends BaseCommand {
  static override needs = 'shell' as const
  static override summary = "Compare a node's new host key, and replace the old one."
  static override description =
    'Get the fingerprint from the console of the node, or from whoever installed it. Your known_hosts file is changed only if the machine that answers has that key.'
  static override examples = ['<%= config.bin %> node trust a2']
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of the node', required: true }),
  }
  static override flags = {
    fingerprint: Flags.string({ description: 'of the new key (default: ask for it)', helpValue: 'SHA256:…' }),
  }

  async run() {
    const { args, flags } = await this.parse(NodeTrust)
    const { runNodeTrust } = await import('../../src/entry/read-nodes.ts')
    return runNodeTrust(this, args.node, flags)
  }
}
