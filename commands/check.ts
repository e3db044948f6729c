// `dcosctl check`: is the cluster healthy?
import { Flags } from '@oclif/core'
import { textArgument } from '../src/cli/argument.ts'
import { BaseCommand, exitList } from '../src/cli/base-command.ts'

export default class Check extends BaseCommand {
  static override summary = 'Check the health of the cluster.'
  static override description =
    `Checks change nothing on the cluster. An upgrade runs the basic checks before and after each node; --all adds the production checklist.

${exitList({ CHECK_FAILED: 'at least one check failed' })}`
  static override examples = [
    '<%= config.bin %> check',
    { description: 'Go through the whole production checklist:', command: '<%= config.bin %> check --all' },
    {
      description: 'See what got worse since yesterday, if there are nightly backups:',
      command: '<%= config.bin %> check --since 24h',
    },
    { description: 'Run a single check:', command: '<%= config.bin %> check registrar-recovered' },
    {
      description: 'List what is wrong, in a script:',
      command: "<%= config.bin %> check --json | jq '.checks[] | select(.healthy | not)'",
    },
  ]
  static override args = {
    check: textArgument({ description: 'name of a single check to run (default: the basic ones)' }),
  }
  static override flags = {
    all: Flags.boolean({ description: 'run every check' }),
    record: Flags.boolean({ description: 'save the current numbers on this host, for a later --since' }),
    since: Flags.string({
      description: 'show what got worse in this time, from the numbers that nightly backups and --record save',
      helpValue: '24h',
    }),
    'fail-on': Flags.option({
      options: ['error', 'warning', 'note'] as const,
      description: 'exit with 3 from this severity on',
      default: 'error' as const,
    })(),
    format: Flags.option({
      options: ['text', 'prometheus', 'junit'] as const,
      description: 'how to print the results',
      default: 'text' as const,
    })(),
    explain: Flags.string({
      description: 'say why a check matters, and where its limit comes from',
      helpValue: 'CHECK',
    }),
  }

  async run() {
    const { args, flags, metadata } = await this.parse(Check)
    const { runHealthChecks, selectChecks } = await import('../src/health/check.ts')
    const { checkTable, explainCheck, checkFailure, findingsPage } = await import('../src/health/report.ts')
    if (flags.explain !== undefined) {
      const [check] = selectChecks(flags.explain, true)
      if (check) this.answer(explainCheck(check))
      return { ...check }
    }
    const { checkMetrics, junitXml } = await import('../src/health/machine-formats.ts')
    const { withWorld } = await import('../src/lock/with-world.ts')
    const { rebuildAdvice } = await import('../src/health/rebuild-advice.ts')
    const { sayStrictMode } = await import('../src/health/say-strict-mode.ts')
    const { withProgress } = await import('../src/health/second-look.ts')
    const { withGauges } = await import('../src/health/gauges.ts')
    const { historyFor } = await import('../src/health/history-for.ts')
    const { checkJson } = await import('../src/health/json.ts')
    const { givenFlags } = await import('../src/cli/run-flags.ts')
    const chosen = selectChecks(args.check, flags.all, flags.since !== undefined)
    // Scripts wait with `until dcosctl check one-version`: a basic check that is named fails whatever its severity.
    const isNamed = args.check !== undefined && chosen.some(({ isBasic }) => isBasic)
    const failOn = isNamed && !givenFlags(flags, metadata).includes('fail-on') ? 'note' : flags['fail-on']
    return withWorld(flags, async world => {
      const recorded = await historyFor(world.file.cluster.name, flags, process.env)
      const isMeasured = flags.all && flags.format === 'prometheus'
      const { history, gauges } = isMeasured ? withGauges(recorded) : { history: recorded, gauges: [] }
      const hasPast = history.past.length > 0 || !flags.all
      const asked = hasPast ? chosen : chosen.filter(({ overTime }) => !overTime)
      const checks = await withProgress(asked.length, wait =>
        runHealthChecks(world, asked, history, flags.all ? wait : undefined),
      )
      if (flags.record) {
        const { recordFreeSpace } = await import('../src/disk/growth.ts')
        await recordFreeSpace(world, [...world.nodes.keys()], process.env)
      }
      const { cluster } = world.file
      if (flags.format === 'prometheus') this.answer(checkMetrics(cluster, checks, gauges))
      else if (flags.format === 'junit') this.answer(junitXml(cluster.name, checks, failOn))
      else if (flags.all) this.answer(findingsPage(checks, failOn, this.hasColours()))
      else this.answer(checkTable(checks, this.hasColours()))
      const [advice, reason] = await Promise.all([rebuildAdvice(world, checks), sayStrictMode(world, checks)])
      const wrong = checkFailure(cluster.name, checks, failOn, advice, reason)
      if (wrong) this.showFailure(wrong)
      return checkJson(cluster, wrong === undefined, checks)
    })
  }
}
