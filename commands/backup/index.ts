// `dcosctl backup`: takes a backup while the cluster runs.
import { Flags } from '@oclif/core'
import { BaseCommand, formatExitCodeHelp } from '../../src/cli/base-command.ts'
import { buildAcceptRiskFlags, progressAndConfirmFlags } from '../../src/cli/run-flags.ts'

export default class Backup extends BaseCommand {
  static override summary = 'Back up ZooKeeper, the Mesos replicated logs and other cluster state.'
  static override description =
    `The cluster keeps running, and nothing is stopped unless you pass \`--way stopped\`. Every file is checked while it is copied, then read back from the store. A half-written backup is never listed.
Without a terminal, as in cron, only warnings and failures are printed. The result is sent to everyone listed under \`notify\` in the cluster file.

${formatExitCodeHelp({
  CHECK_FAILED: 'it is kept, but incomplete, unsigned or suspect; or a store lacks one',
  FAILED: 'there is no new backup; earlier ones are unchanged',
  SKIPPED: 'skipped, as you asked, because another run is active',
  REFUSED: 'refused before it began; there is no new backup',
  LOCKED: 'another run is active, and you did not ask to skip or wait',
})}`
  static override examples = [
    '<%= config.bin %> backup',
    { description: 'Show what would be copied, and from where:', command: '<%= config.bin %> backup --plan' },
    {
      description: 'Take a backup every night at four:',
      command: "<%= config.bin %> backup schedule --cron '0 4 * * *'",
    },
    {
      description: 'Say that a sharp loss of znodes, apps or jobs is meant:',
      command: "<%= config.bin %> backup --accept loss --reason 'we removed the old topics'",
    },
    {
      description: 'Stop a ZooKeeper follower for a few seconds while it is copied, as `dcos-zk backup` does:',
      command: '<%= config.bin %> backup --way stopped',
    },
  ]
  static override flags = {
    progress: progressAndConfirmFlags.progress,
    plan: Flags.boolean({ description: 'show what would be copied, and exit', exclusive: ['progress'] }),
    quiet: Flags.boolean({
      description: 'print only warnings and failures (default without a terminal)',
      relationships: [{ type: 'none', flags: ['progress'] }],
    }),
    way: Flags.string({
      description:
        "the method of copying. files: copy the files of running servers (default); stopped: stop one service on one master at a time while copying its files; api: read ZooKeeper through its API, if you can't read its files",
      options: ['files', 'stopped', 'api'],
    }),
    store: Flags.string({
      description:
        'write only to this store: main, or a name under `copies` (default: the first that works, then all others)',
      helpValue: 'NAME',
    }),
    ...buildAcceptRiskFlags(['loss', 'no-majority-lock', 'single-master-outage']),
    unattended: Flags.boolean({
      description: 'for cron: never ask, and skip if the previous backup is still running',
    }),
    upkeep: Flags.boolean({
      description: 'with --unattended: afterwards prune, and verify one old backup; at most once a day',
      dependsOn: ['unattended'],
      exclusive: ['store'],
    }),
    'no-prune-in': Flags.string({
      description: 'with --upkeep: never prune this store',
      helpValue: 'NAME',
      multiple: true,
      dependsOn: ['upkeep'],
    }),
    'probe-stores': Flags.boolean({
      description: 'with --unattended --plan: also write and delete a test object in each store',
      dependsOn: ['plan', 'unattended'],
    }),
    'next-start': Flags.integer({ hidden: true, dependsOn: ['probe-stores'] }),
    'skip-if-busy': Flags.boolean({
      description: 'skip the backup if an upgrade or restore is running',
      exclusive: ['wait-if-busy'],
    }),
    'wait-if-busy': Flags.string({
      description: 'wait up to this long for a running upgrade or restore, then skip',
      helpValue: '2h',
    }),
    'start-within': Flags.string({
      description: 'delay the start by up to this long (always the same delay on one host)',
      helpValue: '10m',
    }),
  }

  protected override readonly isQuietWithoutTerminal = true
  #isQuiet = false

  /** Wraps quiet output at 80 columns, because cron sends it by email. */
  protected override getDisplayOptions() {
    return { ...super.getDisplayOptions(), ...(this.#isQuiet ? { width: 80 } : {}) }
  }

  async run() {
    const { flags } = await this.parse(Backup)
    this.#isQuiet = flags.quiet
    const { runBackup } = await import('../../src/entry/backup.ts')
    return runBackup(this, {
      ...flags,
      skipIfBusy: flags['skip-if-busy'],
      waitIfBusy: flags['wait-if-busy'],
      startWithin: flags['start-within'],
      unprunedStores: flags['no-prune-in'],
      probesStores: flags['probe-stores'],
      nextStartMs: flags['next-start'],
    })
  }
}
