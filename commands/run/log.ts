// `dcosctl run log`: prints the output of a run again, from its journal.

import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class RunLog extends BaseCommand {
  static override summary = 'Print the log of a run.'
  static override examples = ['<%= config.bin %> run log', '<%= config.bin %> run log 2026-11-20T020000Z-7f3a --json']
  static override args = {
    run: stringArgumentWithoutStdin({ description: 'name of the run (default: the latest unfinished one)' }),
  }

  async run() {
    const { args, flags } = await this.parse(RunLog)
    const { loadRunFromFlags } = await import('../../src/runs/find-run.ts')
    const { readJournal } = await import('../../src/engine/journal-file.ts')
    const { listDisplayedEvents } = await import('../../src/engine/journal.ts')
    const { createLogRenderer } = await import('../../src/cli/progress/log-renderer.ts')
    const { toPlanJson } = await import('../../src/plan/dcos-plan.ts')
    const { run: runName, folder } = await loadRunFromFlags(flags, args.run)
    const journalRecords = await readJournal(folder)
    const logRenderer = createLogRenderer(renderedChunk => this.printResult(renderedChunk))
    for (const event of listDisplayedEvents(journalRecords)) logRenderer.emit(event)
    const jsonRecords = journalRecords.map(record => ({
      ...record,
      event: 'plan' in record.event ? { ...record.event, plan: toPlanJson(record.event.plan) } : record.event,
    }))
    return { run: runName, records: jsonRecords }
  }
}
