// Says how far a run is, if its journal is on this workstation.

import { describeRunProgress } from '../cli/progress/progress.ts'
import { readJournal } from '../engine/journal-file.ts'
import type { ListedRun } from '../engine/runs.ts'

/** Returns a progress line, or undefined for a run of another workstation or one that is not working on nodes now. */
export async function describeLocalRunProgress(listed: ListedRun): Promise<string | undefined> {
  if (!('state' in listed) || listed.state.status.is !== 'running') return undefined
  const records = await readJournal(listed.folder)
  return describeRunProgress(
    records.map(({ at, event }) => ({ ...event, at })),
    Date.now(),
  )
}
