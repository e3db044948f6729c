// Computes the progress of a run from its journal.
import type { Journaled } from './run-history.ts'
import { watch } from './watch.ts'

/** Returns text like `Agents: 4 of 12 done, about 40 min left`, or undefined unless the run is working on nodes now. */
export function runProgress(events: readonly Journaled[], now: number): string | undefined {
  const [first, ...others] = events
  if (first?.event !== 'run-started') return undefined
  const { state, timeLeft, hear } = watch(first)
  for (const event of others) hear(event)
  if (state.status.is !== 'running') return undefined
  const rolling = first.plan.stages
    .flatMap(({ parts }) => parts)
    .find(part => part.kind === 'rolling' && isUnderWay([...(state.rollings.get(part.id)?.lanes.values() ?? [])]))
  return rolling?.kind === 'rolling' ? `${rolling.title}: ${timeLeft.say(rolling, now)}` : undefined
}

const isUnderWay = (lanes: readonly { readonly is: string }[]): boolean =>
  lanes.some(({ is }) => is !== 'waiting') && lanes.some(({ is }) => is === 'waiting' || is === 'under-way')
