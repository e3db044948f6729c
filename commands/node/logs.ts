// `dcosctl node logs`: prints a service's journal from many nodes, merged by time.
import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { onlyForDcos } from '../../src/cli/run-flags.ts'

export default class NodeLogs extends BaseCommand {
  static override needs = 'shell' as const
  static override summary = "Print a service's log from many nodes, merged by time."
  static override examples = [
    {
      description: 'What the Mesos masters did during the last ten minutes:',
      command: '<%= config.bin %> node logs --masters --unit mesos-master',
    },
    {
      description: 'Follow an agent, starting an hour ago:',
      command: '<%= config.bin %> node logs a1 --unit mesos-slave --since 1h --follow',
    },
  ]
  static override usage = 'node logs [NODE... | --masters | --agents] [FLAGS]'
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of a node; any number of them' }),
  }
  static override flags = {
    masters: Flags.boolean({ description: 'from all masters; in an ensemble: --members', aliases: ['members'] }),
    agents: Flags.boolean({ ...onlyForDcos, description: 'from all agents that Mesos lists' }),
    unit: Flags.string({
      description:
        "systemd unit; you can leave out `dcos-`. In an ensemble, the default is ZooKeeper's log: its journal and files, or its container's",
      helpValue: 'UNIT',
    }),
    since: Flags.string({ description: 'how far to go back', default: '10m', helpValue: 'TIME' }),
    follow: Flags.boolean({ description: 'keep printing new entries until you press Ctrl-C' }),
  }

  async run() {
    const { argv, flags } = await this.parse(NodeLogs)
    const { runNodeLogs } = await import('../../src/entry/read-nodes.ts')
    return runNodeLogs(this, { ...flags, names: argv.map(String) })
  }
}
