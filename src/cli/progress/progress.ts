// Computes the progress of a run from its journal.

import { createProgressTracker } from './progress-tracker.ts'
import type { JournaledEvent } from './run-history.ts'

/** Returns text like `Agents: 4 of 12 done, about 40 min left`, or undefined unless the run is working on nodes now. */
export function describeRunProgress(events: readonly JournaledEvent[], now: number): string | undefined {
  const [first, ...others] = events
  if (first?.event !== 'run-started') return undefined
  const { state, timeLeft, handleEvent: hear } = createProgressTracker(first)
  for (const event of others) hear(event)
  if (state.status.is !== 'running') return undefined
  const rolling = first.plan.stages
    .flatMap(({ parts }) => parts)
    .find(part => part.kind === 'rolling' && isUnderWay([...(state.rollings.get(part.id)?.lanes.values() ?? [])]))
  return rolling?.kind === 'rolling' ? `${rolling.title}: ${timeLeft.formatProgress(rolling, now)}` : undefined
}

const isUnderWay = (lanes: readonly { readonly is: string }[]): boolean =>
  lanes.some(({ is }) => is !== 'waiting') && lanes.some(({ is }) => is === 'waiting' || is === 'under-way')
