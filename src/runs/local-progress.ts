// Says how far a run is, if its journal is on this workstation.

import { createProgressTracker } from '../cli/progress/progress-tracker.ts'
import { readJournal } from '../engine/journal-file.ts'
import type { ListedRun } from '../engine/runs.ts'
import { listRollingParts } from '../plan/estimate.ts'

/** Returns text like `Agents: 4 of 12 done, about 40 min left`, if the run's journal is here and it is working on nodes. */
export async function describeLocalRunProgress(listed: ListedRun): Promise<string | undefined> {
  if (!('state' in listed) || listed.state.status.is !== 'running') return undefined
  const [first, ...others] = (await readJournal(listed.folder)).map(({ at, event }) => ({ ...event, at }))
  if (first?.event !== 'run-started') return undefined
  const { state, timeLeft, handleEvent } = createProgressTracker(first)
  for (const event of others) handleEvent(event)
  if (state.status.is !== 'running') return undefined
  const rolling = listRollingParts(first.plan).find(({ id }) =>
    isUnderWay([...(state.rollings.get(id)?.lanes.values() ?? [])]),
  )
  return rolling && `${rolling.title}: ${timeLeft.formatProgress(rolling, Date.now())}`
}

const isUnderWay = (lanes: readonly { readonly is: string }[]): boolean =>
  lanes.some(({ is }) => is !== 'waiting') && lanes.some(({ is }) => is === 'waiting' || is === 'under-way')
