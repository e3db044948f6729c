// Records an operator's decision about a paused run in its journal.

import { refusedError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { writeStderr } from '../base/text/terminal.ts'
import { formatUserAtHost } from '../cluster/lock/whoami.ts'
import type { RunEvent } from '../engine/events.ts'
import { openJournal } from '../engine/journal-file.ts'
import { createOverrideGateEvent, createResolveStepEvent, type StepResolution } from '../engine/operator-decisions.ts'
import { findStep } from '../engine/plan-parts.ts'
import { type RunState, replayRunEvents } from '../engine/state.ts'
import { systemClock } from '../engine/system-clock.ts'
import type { LoadedRun } from './find-run.ts'

export function createGateOverrideByCurrentUser(runState: RunState, gateId: string, overrideReason: string): RunEvent {
  const event = createOverrideGateEvent(runState, gateId, formatUserAtHost(), overrideReason)
  const gate = runState.gates.get(gateId)
  if (gate && gate.verdict?.passed !== false)
    writeStderr(`Warning: ${gateId} has not failed,\nso this override accepts nothing.\n`)
  return event
}

/**
 * Returns the event for `run resolve`.
 * @throws RunRefusedError; DcosctlError REFUSED for a step that can't repair anything
 */
export function createValidatedResolveStepEvent(
  runState: RunState,
  stepId: string,
  resolution: StepResolution,
  userAtHost: string,
  operatorReason: string,
): RunEvent {
  const resolveEvent = createResolveStepEvent(runState, stepId, resolution, userAtHost, operatorReason)
  if (resolution !== 'repair' || findStep(runState.plan, stepId)?.action.type === 'upgrade-node') return resolveEvent
  throw refusedError(
    `${stepId} has nothing that dcosctl can repair.`,
    suggest`say whether it was completed:  dcosctl run resolve ${stepId} --as done|not-done --reason '…'`,
  )
}

/**
 * Appends an operator's decision to the journal of a paused run.
 * @throws RunRefusedError by `buildDecisionEvent`, or DcosctlError REFUSED if the run is active, since its process then writes the
 * journal
 */
export async function journalOperatorDecision(
  { run: runName, folder, state: earlierRunState }: LoadedRun,
  buildDecisionEvent: (runState: RunState, userAtHost: string) => RunEvent,
): Promise<RunEvent> {
  assertPaused(runName, earlierRunState)
  await using journal = await openJournal(folder, systemClock)
  // Use the journal as it is now: the run may have continued since we read it.
  const currentRunState = replayRunEvents(journal.records.map(({ event }) => event)) ?? earlierRunState
  assertPaused(runName, currentRunState)
  const decisionEvent = buildDecisionEvent(currentRunState, formatUserAtHost())
  await journal.append([decisionEvent])
  return decisionEvent
}

function assertPaused(runName: string, { status }: RunState): void {
  if (status.is === 'paused') return
  throw refusedError(
    `Run ${runName} is ${status.is}, not paused.`,
    ...(status.is === 'running'
      ? [
          'if it is still running, pause it with Ctrl-C in its terminal',
          suggest`if its process has died, continue it first:  dcosctl run resume`,
        ]
      : ['dcosctl run list']),
  )
}
