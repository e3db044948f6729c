// `dcosctl node exec`: runs a command on many nodes in parallel.

import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { onlyForDcos } from '../../src/cli/run-flags.ts'

export default class NodeExec extends BaseCommand {
  static override needs = 'shell' as const
  static override summary = 'Run a command on many nodes at the same time.'
  static override description =
    `Each line of output begins with the name of its node. Quote the command if it needs a shell, for example for a pipe.
To restart nodes, use \`dcosctl node restart\`: it never takes down too many at once.

The exit code is 0 if the command succeeded everywhere, else 200 plus the number of nodes on which it failed (at most 254).`
  static override examples = [
    '<%= config.bin %> node exec --masters -- uptime',
    {
      description: 'With a pipe, as root, on two nodes:',
      command: "<%= config.bin %> node exec a1 a2 --sudo -- 'dmesg | tail -n 3'",
    },
  ]
  static override usage = 'node exec [NODE... | --masters | --agents] [FLAGS] -- COMMAND'
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of a node; any number of them' }),
  }
  static override flags = {
    masters: Flags.boolean({ description: 'on all masters; in an ensemble: --members', aliases: ['members'] }),
    agents: Flags.boolean({ ...onlyForDcos, description: 'on all agents that Mesos lists' }),
    sudo: Flags.boolean({ description: 'as root, not as the login user' }),
    stdin: Flags.boolean({ description: 'send your input, up to 16 MiB, to the command on every node' }),
    timeout: Flags.string({
      description: 'stop the command on a node after this time',
      default: '1m',
      helpValue: 'TIME',
    }),
  }

  async run() {
    const dashIndex = this.argv.indexOf('--')
    const commandWords = dashIndex === -1 ? [] : this.argv.slice(dashIndex + 1)
    const { argv, flags } = await this.parse(NodeExec, dashIndex === -1 ? this.argv : this.argv.slice(0, dashIndex))
    const { runNodeExec } = await import('../../src/entry/read-nodes.ts')
    return runNodeExec(this, commandWords, { ...flags, names: argv.map(String) })
  }
}
