// `dcosctl run list`: lists the runs started on this host, and the run that holds the lock.

import { BaseCommand } from '../../src/cli/base-command.ts'

export default class RunList extends BaseCommand {
  static override summary = 'List the runs that were started on this host, and the run that holds the lock.'
  static override examples = ['<%= config.bin %> run list']

  async run() {
    const { flags } = await this.parse(RunList)
    const { withCluster } = await import('../../src/cluster/open.ts')
    const { describeLockForRunList } = await import('../../src/runs/unlisted-lock.ts')
    const { toRunTableRows, formatRunTable } = await import('../../src/runs/report.ts')
    const { listRuns, getRunsFolder } = await import('../../src/engine/runs.ts')
    return withCluster(flags, async ctx => {
      const { cluster } = ctx.file
      const listedRuns = await listRuns(getRunsFolder(process.env, cluster.name))
      const runTableRows = toRunTableRows(listedRuns)
      const lockReport = await describeLockForRunList(ctx, listedRuns)
      const runTableText =
        runTableRows.length > 0
          ? formatRunTable(runTableRows, this.hasColours())
          : `No run of ${cluster.name} was started on this host.`
      this.printResult([runTableText, ...lockReport.text].join('\n'))
      return { cluster, runs: runTableRows, lock: lockReport.json }
    })
  }
}
