// `dcosctl run report`: writes an HTML report of a run.
import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class RunReport extends BaseCommand {
  static override summary = 'Write a report of a run: timeline, checks, pauses and decisions.'
  static override description = 'The report is a single HTML file, for example for a change ticket or a post-mortem.'
  static override examples = ['<%= config.bin %> run report --html upgrade.html']
  static override args = {
    run: stringArgumentWithoutStdin({ description: 'name of the run (default: the latest upgrade or restore)' }),
  }
  static override flags = {
    html: Flags.string({ description: 'write the report to this file', helpValue: 'FILE', required: true }),
  }

  async run() {
    const { args, flags } = await this.parse(RunReport)
    const { loadConfig } = await import('../../src/cluster/context/open-store.ts')
    const { findRunToReport, buildRunHtmlReport } = await import('../../src/runs/html-report.ts')
    const { writeHtmlFile } = await import('../../src/base/files/html-file.ts')
    const { cluster } = await loadConfig(flags)
    const localRun = await findRunToReport(cluster.name, args.run)
    await writeHtmlFile(flags.html, await buildRunHtmlReport(localRun))
    this.printResult(`Wrote the report of run ${localRun.run} to ${flags.html}.`)
    return { run: localRun.run, file: flags.html }
  }
}
