// `dcosctl disk`: shows the disk usage of the nodes, and deletes unused files.

import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../src/cli/base-command.ts'
import { onlyForDcos, planFlags, progressAndConfirmFlags, runExitCodesHelp } from '../src/cli/run-flags.ts'

export default class Disk extends BaseCommand {
  static override needs = 'shell' as const
  static override summary = "Show what fills the nodes' disks, and delete unused files."
  static override description =
    `Without names it looks at all nodes, the fullest disks first. Scheduled backups record the free space, which tells how soon a disk is full.
--prune deletes containers, images and sandboxes of finished tasks, packages of earlier versions of DC/OS, old journal files, and old snapshots and logs of ZooKeeper. It never deletes anything that is in use. The limits are under \`disk\` in the cluster file.
In an ensemble, it deletes only old snapshots and logs, also without a quorum. Each member keeps its newest 3 snapshots that decode, and the logs that they need.

${runExitCodesHelp}`
  static override examples = [
    '<%= config.bin %> disk',
    {
      description: 'Show what would be deleted on two nodes, without changing anything:',
      command: '<%= config.bin %> disk a1 a2 --prune --plan',
    },
    '<%= config.bin %> disk --prune',
  ]
  static override usage = 'disk [NODE... | --masters | --agents] [--prune] [FLAGS]'
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of a node; any number of them' }),
  }
  static override flags = {
    ...progressAndConfirmFlags,
    masters: Flags.boolean({ description: 'only the masters; in an ensemble: --members', aliases: ['members'] }),
    agents: Flags.boolean({ ...onlyForDcos, description: 'only the agents' }),
    prune: Flags.boolean({ description: 'delete unused files, packages, containers and images' }),
    mount: Flags.string({
      description: 'delete only on the disk that is mounted here',
      helpValue: 'PATH',
      dependsOn: ['prune'],
    }),
    plan: Flags.boolean({
      description: 'show what --prune would delete and exit, without changing anything',
      dependsOn: ['prune'],
      relationships: [{ type: 'none', flags: ['confirm', 'progress'] }],
    }),
    out: planFlags.out,
    'expect-plan': { ...planFlags['expect-plan'], dependsOn: ['prune'] },
  }

  async run() {
    const { argv, flags } = await this.parse(Disk)
    const { runDisk } = await import('../src/entry/disk.ts')
    return runDisk(this, { ...flags, names: argv.map(String) })
  }
}
