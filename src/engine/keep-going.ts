// Decides whether a run goes on after a part has failed.
import type { RunDriver } from './driver.ts'
import type { RunStopReason } from './events.ts'

/**
 * Returns true if the stop halts the whole run, such as an interrupt or a lost lock, rather than being the failure of
 * one part.
 */
export const haltsWholeRun = ({ why: stopKind, stillRuns: stillRunsSuggestions }: RunStopReason): boolean =>
  stopKind === 'interrupted' || stopKind === 'lock-lost' || (stopKind === 'step' && stillRunsSuggestions !== undefined)

/** Runs the parts until one stops. A plan with `keepGoing` tries them all. Returns the first stop, or a halt. */
export async function runPartsUntilOneStops<P>(
  driver: RunDriver,
  parts: Iterable<P>,
  runPart: (part: P) => Promise<RunStopReason | undefined>,
): Promise<RunStopReason | undefined> {
  let firstStopReason: RunStopReason | undefined
  for (const part of parts) {
    const stopReason = await runPart(part)
    if (stopReason && (haltsWholeRun(stopReason) || !driver.state.plan.keepGoing)) return stopReason
    firstStopReason ??= stopReason
  }
  return firstStopReason
}
