// Finds the run to report on, and renders its HTML page.

import { renderRunReportHtml } from '../../cli/progress/run-page.ts'
import { listDisplayedEvents } from '../../engine/journal.ts'
import { readJournal } from '../../engine/journal-file.ts'
import { findLatestRun, getRunsFolder } from '../../engine/runs.ts'
import { type LoadedRun, loadRun } from '../find-run.ts'
import { getRunStatusLabel } from './show-runs.ts'

/**
 * Returns the named run, or else the latest run that can pause, such as an upgrade or restore. Backups never pause.
 * @throws the same errors as `loadRun`
 */
export async function findRunToReport(clusterName: string, runName: string | undefined): Promise<LoadedRun> {
  if (runName !== undefined) return loadRun(clusterName, runName)
  const latestRun = await findLatestRun(
    getRunsFolder(process.env, clusterName),
    run => 'state' in run && run.state.plan.onFailure === 'pause',
  )
  return loadRun(clusterName, latestRun?.run)
}

export async function buildRunHtmlReport({ folder, state }: LoadedRun): Promise<string> {
  return renderRunReportHtml(listDisplayedEvents(await readJournal(folder)), state, getRunStatusLabel(state))
}
