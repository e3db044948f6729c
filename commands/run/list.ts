// `dcosctl run list`: lists the runs started on this host, and the run that holds the lock.

import { BaseCommand } from '../../src/cli/base-command.ts'

export default class RunList extends BaseCommand {
  static override summary = 'List the runs that were started on this host, and the run that holds the lock.'
  static override examples = ['<%= config.bin %> run list']

  async run() {
    const { flags } = await this.parse(RunList)
    const { withWorld } = await import('../../src/cluster/open.ts')
    const { lockNotListed } = await import('../../src/runs/unlisted-lock.ts')
    const { runRows, runTable } = await import('../../src/runs/report.ts')
    const { listRuns, runsFolder } = await import('../../src/engine/runs.ts')
    return withWorld(flags, async world => {
      const { cluster } = world.file
      const listed = await listRuns(runsFolder(process.env, cluster.name))
      const runs = runRows(listed)
      const lock = await lockNotListed(world, listed)
      const own =
        runs.length > 0 ? runTable(runs, this.hasColours()) : `No run of ${cluster.name} was started on this host.`
      this.answer([own, ...lock.text].join('\n'))
      return { cluster, runs, lock: lock.json }
    })
  }
}
