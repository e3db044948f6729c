// Finds the run to report on, and renders its HTML page.

import { runPage } from '../cli/progress/run-page.ts'
import { readJournal } from '../engine/journal-file.ts'
import { listRuns, runsFolder } from '../engine/runs.ts'
import { type KnownRun, knownRun } from './find-run.ts'
import { sayStatus } from './report.ts'

/**
 * Returns the named run, or else the latest run that can pause, such as an upgrade or restore. Backups never pause.
 * @throws the same errors as `loadRun`
 */
export async function runToReport(cluster: string, named: string | undefined): Promise<KnownRun> {
  if (named !== undefined) return knownRun(cluster, named)
  const runs = await listRuns(runsFolder(process.env, cluster))
  const latest = runs.findLast(listed => 'state' in listed && listed.state.plan.onFailure === 'pause')
  return knownRun(cluster, latest?.run)
}

export async function runHtml({ folder, state }: KnownRun): Promise<string> {
  const records = await readJournal(folder)
  return runPage(
    records.map(({ at, event }) => ({ ...event, at })),
    state,
    sayStatus(state),
  )
}
