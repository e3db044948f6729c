// Decides whether a run goes on after a part has failed.
import type { Drive } from './driver.ts'
import type { Stop } from './events.ts'

/**
 * Returns true if the stop halts the whole run, such as an interrupt or a lost lock, rather than being the failure of
 * one part.
 */
export const isHalt = ({ why, stillRuns }: Stop): boolean =>
  why === 'interrupted' || why === 'claim-lost' || (why === 'step' && stillRuns !== undefined)

/** Runs the parts until one stops. A plan with `keepGoing` tries them all. Returns the first stop, or a halt. */
export async function runUntilStop<P>(
  drive: Drive,
  parts: Iterable<P>,
  run: (part: P) => Promise<Stop | undefined>,
): Promise<Stop | undefined> {
  let first: Stop | undefined
  for (const part of parts) {
    const stop = await run(part)
    if (stop && (isHalt(stop) || !drive.state.plan.keepGoing)) return stop
    first ??= stop
  }
  return first
}
