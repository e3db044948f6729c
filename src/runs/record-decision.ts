// Records an operator's decision about a paused run in its journal.

import { refused } from '../base/errors.ts'
import { whoDecides } from '../cli/whoami.ts'
import type { RunEvent } from '../engine/events.ts'
import { openJournal } from '../engine/journal-file.ts'
import { override, type Resolution, resolve } from '../engine/operator-decisions.ts'
import { stepOf } from '../engine/plan-parts.ts'
import { fold, type RunState } from '../engine/state.ts'
import { systemClock } from '../engine/system-clock.ts'
import type { KnownRun } from './find-run.ts'

export const overrideGate = (state: RunState, gate: string, reason: string): RunEvent =>
  override(state, gate, whoDecides(), reason)

/**
 * Returns the event for `run resolve`.
 * @throws RunRefusedError; DcosctlError REFUSED for a step that can't repair anything
 */
export function resolveStep(state: RunState, part: string, as: Resolution, by: string, reason: string): RunEvent {
  const event = resolve(state, part, as, by, reason)
  if (as !== 'repair' || stepOf(state.plan, part)?.action.do === 'upgrade-node') return event
  throw refused(
    `${part} has nothing that dcosctl can repair.`,
    `say whether it was completed:  dcosctl run resolve ${part} --as done|not-done --reason '…'`,
  )
}

/**
 * @throws Refused by `decide`, or DcosctlError REFUSED if the run is active, since its process then
 * writes the journal
 */
export async function recordDecision(
  { run, folder, state: seen }: KnownRun,
  decide: (state: RunState, by: string) => RunEvent,
): Promise<RunEvent> {
  mustBePaused(run, seen)
  const journal = await openJournal(folder, systemClock)
  try {
    // Use the journal as it is now: the run may have continued since we read it.
    const state = fold(journal.records.map(({ event }) => event)) ?? seen
    mustBePaused(run, state)
    const event = decide(state, whoDecides())
    await journal.append([event])
    return event
  } finally {
    await journal.close()
  }
}

function mustBePaused(run: string, { status }: RunState): void {
  if (status.is === 'paused') return
  throw refused(
    `Run ${run} is ${status.is}, not paused.`,
    ...(status.is === 'running'
      ? [
          'if it is still running, pause it with Ctrl-C in its terminal',
          'if its process has died, continue it first:  dcosctl run resume',
        ]
      : ['dcosctl run list']),
  )
}
