// `dcosctl status`: shows a one-page overview of the cluster.
import { Flags } from '@oclif/core'
import { BaseCommand } from '../src/cli/base-command.ts'

export default class Status extends BaseCommand {
  static override summary = 'Show the masters, agents, apps, active run and newest backup.'
  static override examples = [
    '<%= config.bin %> status',
    { description: 'Leave it open during an upgrade:', command: '<%= config.bin %> status --watch' },
    {
      description: 'Which master leads what, in a script:',
      command: "<%= config.bin %> status --json | jq '.masters[] | {name, leads}'",
    },
  ]

  static override usage = 'status [--watch [--every TIME] | --json | --html FILE]'
  static override flags = {
    watch: Flags.boolean({
      description: 'keep the page open and up to date; Ctrl-C quits',
      exclusive: ['json', 'html'],
    }),
    every: Flags.string({
      description: 'how often --watch updates the page (default: 5s)',
      helpValue: 'TIME',
      dependsOn: ['watch'],
    }),
    html: Flags.string({ description: 'write the page to this file, for a browser', helpValue: 'FILE' }),
  }

  async run() {
    const { flags } = await this.parse(Status)
    const { withCluster } = await import('../src/cluster/open.ts')
    if (flags.watch) {
      const { formatStatusLayout } = await import('../src/health/status-page.ts')
      const { watchStatus, parseWatchIntervalSeconds } = await import('../src/health/watch.ts')
      const intervalSeconds = parseWatchIntervalSeconds(process.stdout, flags.every ?? '5s')
      return withCluster(flags, async ctx => {
        const lastStatus = await watchStatus(ctx, process.stdout, intervalSeconds)
        if (lastStatus) this.printResult(formatStatusLayout(lastStatus.layOut(new Date())))
        return lastStatus?.json
      })
    }
    const { getHealthStrategyForClusterKind } = await import('../src/health/strategy.ts')
    return withCluster(flags, async ctx => {
      const { startLogins, loadStatusCollector } = getHealthStrategyForClusterKind(ctx)
      startLogins(ctx)
      const { collect, collectWithProgress } = await loadStatusCollector()
      const { formatStatusLayout } = await import('../src/health/status-page.ts')
      // Skip the progress display for JSON and HTML, which scripts and cron use.
      const { json, layOut } = await (this.jsonEnabled() || flags.html !== undefined ? collect : collectWithProgress)(
        ctx,
      )
      const now = new Date()
      if (flags.html === undefined) this.printResult(formatStatusLayout(layOut(now)))
      else {
        const { renderStatusHtml } = await import('../src/health/status-html.ts')
        const { writeHtmlFile } = await import('../src/base/files/html-file.ts')
        await writeHtmlFile(flags.html, renderStatusHtml(layOut(now), now))
        this.printResult(`Wrote the status of ${json.cluster.name} to ${flags.html}.`)
      }
      return json
    })
  }
}
