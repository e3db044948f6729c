// Executes a run in this process: journals its events and tracks when it must stop.
import { errorMessage } from '../base/errors.ts'
import { type ActionData, listActions, type PartId } from '../plan/types.ts'
import { JournalWriteError } from './errors.ts'
import type { DisplayedEvent, RunEvent, RunProgressEvent, RunStopReason } from './events.ts'
import { visitPlan } from './plan-parts.ts'
import type { EnginePorts, GateRunInfo, StepContext } from './ports.ts'
import type { ResumeState } from './resume-point.ts'
import { createRunStateTracker, getPartOrThrow, type RunState } from './state.ts'

export interface RunDriver extends ResumeState {
  readonly ports: EnginePorts
  /** Journals the events, then passes them to the renderers. After one failure it always throws `JournalWriteError`. */
  record(...newEvents: readonly RunEvent[]): Promise<void>
  /**
   * Like `record`, for work that must continue without a journal. Returns false if the write failed; the run then ends
   * with that error.
   */
  tryToRecord(...newEvents: readonly RunEvent[]): Promise<boolean>
  emit(progressEvent: RunProgressEvent): void
  /** Returns the reason why nothing new may start at this part, if there is one. Throws `JournalWriteError`. */
  halted(partId: PartId): RunStopReason | undefined
  /** Aborted as soon as nothing new may start, so that waiting ends at once. */
  readonly stopSignal: AbortSignal
  /**
   * Aborted when running steps are no longer followed: the lock is lost or the operator detached.
   */
  readonly detachSignal: AbortSignal
  readonly activeSteps: Set<PartId>
  readonly underWay: Set<PartId>
  /** Set within a lane, and called right before a step starts new work. Returns a reason if the step must not start. */
  admit?(partId: PartId): Promise<RunStopReason | undefined>
  /** Set within a lane, and asked before a hook. */
  isOnlyChecked?(): Promise<boolean>
}

export function createRunDriver(initialState: RunState, enginePorts: EnginePorts): RunDriver {
  const { journal, clock, lock, interruption } = enginePorts
  const stateTracker = createRunStateTracker(initialState)
  const journalFailureAbort = new AbortController()

  function emit(event: DisplayedEvent): void {
    try {
      enginePorts.emit({ ...event, at: clock.now().toISOString() })
    } catch (error) {
      enginePorts.rendererFailed(error)
    }
  }

  async function record(...newEvents: readonly RunEvent[]): Promise<void> {
    journalFailureAbort.signal.throwIfAborted()
    try {
      await journal.append(newEvents)
    } catch (error) {
      journalFailureAbort.abort(new JournalWriteError(initialState.run, error))
      throw journalFailureAbort.signal.reason
    }
    for (const event of newEvents) {
      stateTracker.applyEvent(event)
      if (event.event !== 'remembered') emit(event)
    }
  }

  async function tryToRecord(...newEvents: readonly RunEvent[]): Promise<boolean> {
    try {
      await record(...newEvents)
      return true
    } catch (error) {
      if (error !== journalFailureAbort.signal.reason) throw error
      return false
    }
  }

  function halted(part: PartId): RunStopReason | undefined {
    journalFailureAbort.signal.throwIfAborted()
    if (lock.lossSignal.aborted) return { part, why: 'lock-lost', reason: errorMessage(lock.lossSignal.reason) }
    if (interruption.stop.aborted || interruption.detach.aborted)
      return { part, why: 'interrupted', reason: interruption.reason ?? 'you stopped it' }
    return undefined
  }

  return {
    state: stateTracker.state,
    ports: enginePorts,
    record,
    tryToRecord,
    emit,
    halted,
    stopSignal: AbortSignal.any([journalFailureAbort.signal, lock.lossSignal, interruption.stop, interruption.detach]),
    detachSignal: AbortSignal.any([lock.lossSignal, interruption.detach]),
    activeSteps: new Set(),
    underWay: new Set(),
  }
}

export const getRunInfo = ({ state, record }: Pick<RunDriver, 'state' | 'record'>): GateRunInfo => ({
  ...state,
  remember: changes => record({ event: 'remembered', changes }),
})

export function createStepContext(
  { state, ports, emit, record }: RunDriver,
  part: PartId,
  stepAbortSignal: AbortSignal,
): StepContext {
  const { attempt = 1, repairs: mayRepair = false } = state.steps.get(part) ?? {}
  return {
    run: state.run,
    part,
    attempt,
    mayRepair,
    token: ports.lock.token,
    finished: () => finishedActions(state),
    planned: () => listActions(state.plan),
    getRunInfo: () => getRunInfo({ state, record }),
    isAccepted: name => state.accepted.has(name),
    recordName: chosenName => record({ event: 'step-named', part, name: chosenName }),
    nameOf: stepId => state.names.get(stepId),
    signal: stepAbortSignal,
    log: (text, logLevel) =>
      emit({
        event: 'said',
        part,
        text,
        ...(logLevel && (logLevel === 'milestone' ? { isMilestone: true } : { isWarning: true })),
        ...(logLevel === 'gap' && { isGap: true }),
      }),
  }
}

function finishedActions({ plan, steps: stepStates }: RunState): readonly ActionData[] {
  const actions: ActionData[] = []
  visitPlan(plan, {
    step: ({ id, action }) => {
      if (getPartOrThrow(stepStates, id).is === 'finished') actions.push(action)
    },
  })
  return actions
}
