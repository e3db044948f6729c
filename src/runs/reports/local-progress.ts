// Says how far a run is, if its journal is on this workstation.

import { createProgressTracker } from '../../cli/progress/progress-tracker.ts'
import { listDisplayedEvents } from '../../engine/journal.ts'
import { readJournal } from '../../engine/journal-file.ts'
import type { ListedRun } from '../../engine/runs.ts'
import { listRollingParts } from '../../plan/estimate.ts'

/** Returns text like `Agents: 4 of 12 done, about 40 min left`, if the run's journal is here and it is working on nodes. */
export async function describeLocalRunProgress(listedRun: ListedRun): Promise<string | undefined> {
  if (!('state' in listedRun) || listedRun.state.status.is !== 'running') return undefined
  const [firstEvent, ...laterEvents] = listDisplayedEvents(await readJournal(listedRun.folder))
  if (firstEvent?.event !== 'run-started') return undefined
  const { state, timeLeftEstimator, handleEvent } = createProgressTracker(firstEvent)
  for (const event of laterEvents) handleEvent(event)
  if (state.status.is !== 'running') return undefined
  const rollingPart = listRollingParts(firstEvent.plan).find(({ id: partId }) =>
    isUnderWay([...(state.rollings.get(partId)?.lanes.values() ?? [])]),
  )
  return rollingPart && `${rollingPart.title}: ${timeLeftEstimator.formatProgress(rollingPart, Date.now())}`
}

const isUnderWay = (laneStates: readonly { readonly is: string }[]): boolean =>
  laneStates.some(({ is }) => is !== 'waiting') && laneStates.some(({ is }) => is === 'waiting' || is === 'under-way')
