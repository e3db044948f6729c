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
    const { toStatusJson } = await import('../src/health/json.ts')
    const { assertClusterHasFeature } = await import('../src/cli/cluster-kinds.ts')
    if (flags.watch) {
      const { watchStatus, parseWatchIntervalSeconds } = await import('../src/health/watch.ts')
      const { formatStatusPage } = await import('../src/health/status-page.ts')
      const every = parseWatchIntervalSeconds(process.stdout, flags.every ?? '5s')
      return withCluster(flags, async ctx => {
        assertClusterHasFeature(ctx.file, 'dcos', '--watch')
        const last = await watchStatus(ctx, process.stdout, every)
        if (last) this.printResult(formatStatusPage(last, new Date()))
        return last && toStatusJson(last)
      })
    }
    return withCluster(flags, async ctx => {
      if (flags.html === undefined) {
        const { getHealthStrategyForClusterKind } = await import('../src/health/strategy.ts')
        // Skip the progress display for JSON, which scripts and cron use.
        const { text, json } = await getHealthStrategyForClusterKind(ctx).getStatusPage(ctx, !this.jsonEnabled())
        this.printResult(text)
        return json
      }
      assertClusterHasFeature(ctx.file, 'dcos', '--html')
      const { getClusterStatus } = await import('../src/health/status.ts')
      const { renderStatusHtml } = await import('../src/health/status-html.ts')
      const { writeHtmlFile } = await import('../src/base/files/html-file.ts')
      const status = await getClusterStatus(ctx)
      await writeHtmlFile(flags.html, renderStatusHtml(status, new Date()))
      this.printResult(`Wrote the status of ${status.cluster.name} to ${flags.html}.`)
      return toStatusJson(status)
    })
  }
}
