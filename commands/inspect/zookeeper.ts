// `dcosctl inspect zookeeper`: shows the contents of ZooKeeper's data files, offline.

import { Flags } from '@oclif/core'
import { BaseCommand, formatExitCodeHelp, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { buildAgeIdentityFlag, withIdentity } from '../../src/cli/run-flags.ts'

export default class InspectZookeeper extends BaseCommand {
  static override summary = 'Show what is in ZooKeeper snapshots and transaction logs.'
  static override description =
    `Works on copied files, a backup, or the data folder of a live server, and changes nothing. Reads files of ZooKeeper 3.4 to 3.10.
With --json, the first line describes the whole state, and each further line is one znode.

${formatExitCodeHelp({ CHECK_FAILED: "the data can't be verified, or transactions are missing at the end" })}`
  static override examples = [
    '<%= config.bin %> inspect zookeeper latest',
    {
      description: 'Show one znode as it was at an earlier transaction:',
      command: '<%= config.bin %> inspect zookeeper files.tar.zst --path /marathon/leader --at 0x20000028f',
    },
    {
      description: 'Find out who deleted a znode, and when:',
      command: '<%= config.bin %> inspect zookeeper files.tar.zst --log --path /marathon/state',
    },
    {
      description: 'List every path:',
      command:
        "<%= config.bin %> inspect zookeeper /var/lib/dcos/exhibitor/zookeeper --json | jq -r 'select(.path).path'",
    },
  ]
  static override args = {
    files: stringArgumentWithoutStdin({
      description: 'a backup, "latest", a folder, or a .tar, .tar.gz or .tar.zst archive',
      required: true,
    }),
  }
  static override flags = {
    at: Flags.string({ description: 'show the state at this transaction (default: the last one)', helpValue: 'ZXID' }),
    path: Flags.string({
      description: 'show only this znode: data, ACL, stat and children; with --log or --stats: all at and below it',
      helpValue: 'PATH',
    }),
    stats: Flags.boolean({
      description: 'show number and size of znodes by subtree, and znodes that anyone can change',
      relationships: [{ type: 'none', flags: ['log'] }],
    }),
    depth: Flags.integer({
      description: 'with --stats: how many levels of the path to group by (default: 1)',
      min: 0,
      max: 100,
      helpValue: 'N',
      dependsOn: ['stats'],
    }),
    ...buildAgeIdentityFlag(),
    log: Flags.boolean({ description: 'show who changed or deleted what, and when' }),
    'fuzz-end': Flags.string({
      description: 'for files copied by hand: the zxid that `srvr` reported after the newest snapshot was complete',
      helpValue: 'ZXID',
      relationships: [{ type: 'none', flags: ['log'] }],
    }),
  }

  async run() {
    const { args, flags } = await this.parse(InspectZookeeper)
    const { runInspectZookeeper } = await import('../../src/entry/inspect-zookeeper.ts')
    return runInspectZookeeper(this, {
      ...withIdentity(flags),
      files: args.files,
      fuzzEnd: flags['fuzz-end'],
      json: this.jsonEnabled(),
    })
  }
}
