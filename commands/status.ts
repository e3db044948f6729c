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
    const { withWorld } = await import('../src/cluster/open.ts')
    const { statusOfCluster } = await import('../src/health/status.ts')
    const { statusPage } = await import('../src/health/status-page.ts')
    const { statusJson } = await import('../src/health/json.ts')
    const { requireDcos } = await import('../src/cli/kinds.ts')
    if (flags.watch) {
      const { watchStatus, roundsEvery } = await import('../src/health/watch.ts')
      const every = roundsEvery(process.stdout, flags.every ?? '5s')
      return withWorld(flags, async world => {
        requireDcos(world.file, '--watch')
        const last = await watchStatus(world, process.stdout, every)
        if (last) this.answer(statusPage(last, new Date()))
        return last && statusJson(last)
      })
    }
    return withWorld(flags, async world => {
      if (flags.html !== undefined) requireDcos(world.file, '--html')
      if (world.file.kind === 'zookeeper') {
        const { ensemblePage, ensembleStatus } = await import('../src/health/ensemble-status.ts')
        const status = await ensembleStatus(world)
        this.answer(ensemblePage(status, new Date()))
        return status
      }
      const { statusWithProgress } = await import('../src/health/show-status.ts')
      // Skip the progress display for JSON and HTML output, which scripts and cron use.
      const isRead = flags.html === undefined && !this.jsonEnabled()
      const status = await (isRead ? statusWithProgress : statusOfCluster)(world)
      if (flags.html === undefined) {
        this.answer(statusPage(status, new Date()))
        return statusJson(status)
      }
      const { statusHtml } = await import('../src/health/status-html.ts')
      const { writeHtml } = await import('../src/base/files/html-file.ts')
      await writeHtml(flags.html, statusHtml(status, new Date()))
      this.answer(`Wrote the status of ${status.cluster.name} to ${flags.html}.`)
      return statusJson(status)
    })
  }
}
