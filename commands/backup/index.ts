// `dcosctl backup`: takes a backup while the cluster runs.
import { Flags } from '@oclif/core'
import { BaseCommand, exitList } from '../../src/cli/base-command.ts'
import { acceptFlags, runFlags } from '../../src/cli/run-flags.ts'

export default class Backup extends BaseCommand {
  static override summary = 'Back up ZooKeeper, the Mesos replicated logs and other cluster state.'
  static override description =
    `The cluster keeps running, and nothing is stopped unless you pass \`--way stopped\`. Every file is checked while it is copied, then read back from the store. An incomplete backup is never listed.
Without a terminal, as in cron, only failures are printed. The result is sent to everyone listed under \`notify\` in the cluster file.

${exitList({
  FAILED: 'there is no new backup; earlier ones are unchanged',
  SKIPPED: 'skipped because another run is active',
})}`
  static override examples = [
    '<%= config.bin %> backup',
    { description: 'Show what would be copied, and from where:', command: '<%= config.bin %> backup --plan' },
    {
      description: 'Take a backup every night at two:',
      command: "<%= config.bin %> backup schedule --cron '0 2 * * *'",
    },
    {
      description: 'Stop a ZooKeeper follower for a few seconds while it is copied, as `dcos-zk backup` does:',
      command: '<%= config.bin %> backup --way stopped',
    },
  ]
  static override flags = {
    progress: runFlags.progress,
    plan: Flags.boolean({ description: 'show what would be copied, and exit', exclusive: ['progress'] }),
    quiet: Flags.boolean({
      description: 'print only failures (default without a terminal)',
      relationships: [{ type: 'none', flags: ['progress'] }],
    }),
    way: Flags.string({
      description:
        "files: copy the files of running servers (default); stopped: stop one service on one master at a time while copying its files; api: read ZooKeeper through its API, if you can't read its files",
      options: ['files', 'stopped', 'api'],
    }),
    ...acceptFlags(['no-majority-lock', 'single-master-outage']),
    unattended: Flags.boolean({
      description: 'for cron: never ask, and skip if the previous backup is still running',
    }),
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

  #isQuiet = false

  /** Wraps at 80 columns for mails. */
  protected override shown() {
    return { ...super.shown(), ...(this.#isQuiet ? { width: 80 } : {}) }
  }

  async run() {
    const { flags } = await this.parse(Backup)
    this.#isQuiet = flags.quiet
    const { because } = await import('../../src/base/errors.ts')
    const { clusterFilePlaces, loadClusterFile } = await import('../../src/config/load.ts')
    const { backUpAndNotify, planOnly } = await import('../../src/schedule/nightly/back-up.ts')
    const { withWorldOf } = await import('../../src/lock/with-world.ts')
    const places = clusterFilePlaces(flags.config, process.env, process.cwd())
    const { file, path: configPath, warnings } = await loadClusterFile(places)
    // Every other command says them: they are no reason for a mail at night.
    if (!flags.unattended) warnings.forEach(this.tell)
    if (flags.plan) {
      const { planText } = await import('../../src/plan/text.ts')
      const { planJson } = await import('../../src/plan/plan-json.ts')
      const plan = await planOnly(file, flags, process.env)
      this.answer(planText(plan))
      return planJson(plan)
    }
    const { reportRun, sayMissing } = await import('../../src/runs/report.ts')
    const quiet = flags.quiet || (flags.progress === undefined && process.stderr.isTTY !== true)
    const watching = { file, configPath, environment: process.env, skipBeside: flags.unattended, complain: this.tell }
    const { left, ending } = await backUpAndNotify(watching, { ...flags, quiet })
    // The backup is in the store, and everybody was notified: what fails here costs only the numbers.
    if (flags.unattended) {
      const { keepNumbers } = await import('../../src/health/keep-numbers.ts')
      await withWorldOf(file, world => keepNumbers(world, process.env)).catch(error =>
        this.tell(`The numbers for dcosctl check --since could not be saved: ${because(error)}.`),
      )
    }
    const missing = sayMissing(left)
    if (quiet && missing !== '') this.tell(missing)
    return this.report({ ...reportRun(left), ...(quiet ? { text: '' } : {}), ending })
  }
}
