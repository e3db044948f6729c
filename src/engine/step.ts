// Runs one step: checks whether it is already done, journals its start, and performs it.
import { errorMessage, findErrorSuggestion } from '../base/errors.ts'
import type { ActionData, PartId, Step } from '../plan/types.ts'
import { awaitUnlessAborted, sleepUnlessAborted } from './countdown.ts'
import { createStepContext, type RunDriver } from './driver.ts'
import { LockLostError, StepInDoubtError, StepStillRunningError } from './errors.ts'
import type { RunStopReason } from './events.ts'
import { waitForGates } from './gate.ts'
import { runPartsUntilOneStops } from './keep-going.ts'
import { listGatesBeforeStep } from './plan-parts.ts'
import type { EngineActionHandler, EnginePorts, StepContext, StepProbeResult, StepResult } from './ports.ts'
import { getPartOrThrow } from './state.ts'

/** The time that an action handler gets to stop following a step after an abort. */
const abortTimeoutMs = 10_000

/** Runs one step, and returns why it stopped, or `undefined` if it is done. */
export async function runStep(driver: RunDriver, step: Step): Promise<RunStopReason | undefined> {
  const { id: part } = step
  const haltReason = driver.halted(part)
  if (haltReason) return haltReason

  driver.ports.lookingAt(part)
  // A node that needs no work is spared its hooks, so they count as done.
  const isNeedlessHook = step.isHook && (await driver.isOnlyChecked?.())
  const probeResult = isNeedlessHook
    ? ({ result: 'in-place' } as const)
    : await probeWhetherStepIsDone(driver, step, driver.stopSignal)
  if (!probeResult) return driver.halted(part)
  if ('error' in probeResult)
    return toErrorStop(part, `${step.title}: can't tell whether it was done already`, probeResult.error)

  const { result } = probeResult
  // A resume skips the gates before a step that it assumes to be running. If the step is not, they are due now.
  if (result === 'absent' && driver.underWay.delete(part)) return await runGatesAndStep(driver, step)

  const { is: status } = getPartOrThrow(driver.state.steps, part)
  const startEvents = status === 'started' ? [] : [{ event: 'step-started', part } as const]
  if (result === 'in-place') {
    // If this run has started the step before, the work is its own, and was `absent` when the run came.
    const found = status === 'not-started' ? 'in-place' : 'absent'
    await driver.record(...startEvents, { event: 'step-finished', part, found, evidence: 'was done already' })
    return undefined
  }

  // A step whose state is unclear runs only once the operator has said that it was not done.
  if (typeof result === 'object' && status !== 'resolved-not-done') return toInDoubtStop(part, result.unclear, result)

  // Only new work needs its lane's admission. Work that is under way is followed in any case.
  const notAdmittedStopReason = result === 'under-way' ? undefined : await driver.admit?.(part)
  if (notAdmittedStopReason) return notAdmittedStopReason

  if (startEvents.length > 0) await driver.record(...startEvents)
  return await performUnderLock(driver, step)
}

async function runGatesAndStep(driver: RunDriver, step: Step): Promise<RunStopReason | undefined> {
  const gates = listGatesBeforeStep(driver.state.plan, step.id)
  const gateStop = await runPartsUntilOneStops(driver, gates, gate => waitForGates(driver, [gate]))
  return gateStop ?? (await runStep(driver, step))
}

/** Between the check of the lock and `perform` nothing is awaited, so that nothing can change meanwhile. */
async function performUnderLock(driver: RunDriver, step: Step): Promise<RunStopReason | undefined> {
  const { id: part } = step
  try {
    await awaitUnlessAborted(driver.ports.lock.assertHeld(), driver.stopSignal)
  } catch (error) {
    if (error instanceof LockLostError) return { part, why: 'lock-lost', reason: errorMessage(error) }
    return { part, why: 'lock-lost', reason: `can't confirm the lock on the cluster: ${errorMessage(error)}` }
  }
  return driver.halted(part) ?? (await performAndRecord(driver, step))
}

function toErrorStop(part: PartId, whatFailed: string, error: unknown): RunStopReason {
  const stop: RunStopReason = { part, why: 'step', reason: `${whatFailed}: ${errorMessage(error)}` }
  const suggestion = findErrorSuggestion(error)
  return suggestion ? { ...stop, suggestion } : stop
}

/** Checks whether the step is already done. Returns `undefined` if the signal was aborted in the meantime. */
export async function probeWhetherStepIsDone(
  driver: RunDriver,
  { id, action }: Step,
  signal: AbortSignal,
): Promise<{ result: StepProbeResult } | { error: unknown } | undefined> {
  try {
    const looking = getHandler(driver, action).probe(action, driver.ports.ctx, createStepContext(driver, id, signal))
    const probeAnswer = await awaitUnlessAborted(looking, signal)
    return probeAnswer && { result: probeAnswer.value }
  } catch (error) {
    return { error }
  }
}

async function performAndRecord(
  driver: RunDriver,
  { id: stepId, title, action }: Step,
): Promise<RunStopReason | undefined> {
  driver.activeSteps.add(stepId)
  try {
    const stepContext = createStepContext(driver, stepId, driver.detachSignal)
    const actionResult = await awaitUntilDetached(driver, performAction(driver, action, stepContext))
    if (!actionResult) return driver.halted(stepId)

    await driver.record({ event: 'step-finished', part: stepId, found: 'absent', ...actionResult.value })
    return undefined
  } catch (error) {
    // After a detach, the error may only come from the abort. Nothing is journaled, so a resume probes the step again.
    const haltReason = driver.halted(stepId)
    if (haltReason && driver.detachSignal.aborted) return haltReason

    // A step that still runs, or whose outcome is unknown, has not failed.
    if (error instanceof StepStillRunningError)
      return { part: stepId, why: 'step', reason: error.message, stillRuns: error.suggestions }
    if (error instanceof StepInDoubtError) return toInDoubtStop(stepId, error.message, error)

    await driver.record({ event: 'step-failed', part: stepId, error: errorMessage(error) })
    return toErrorStop(stepId, `${title} failed`, error)
  } finally {
    driver.activeSteps.delete(stepId)
  }
}

export async function performAction(
  driver: RunDriver,
  action: ActionData,
  stepContext: StepContext,
): Promise<StepResult> {
  const pendingAction = getHandler(driver, action).perform(action, driver.ports.ctx, stepContext)
  const result = await pendingAction.finally(() => driver.ports.stepEnded(action))
  return typeof result === 'string' ? { evidence: result } : result
}

/**
 * Waits for a step's handler. If the operator detaches or the lock is lost, the handler gets some time to stop; after
 * that it is abandoned, and this returns `undefined`.
 */
async function awaitUntilDetached<T>(
  { detachSignal, ports }: RunDriver,
  pendingAction: Promise<T>,
): Promise<{ value: T } | undefined> {
  const resultBeforeDetach = await awaitUnlessAborted(pendingAction, detachSignal)
  if (resultBeforeDetach) return resultBeforeDetach

  const gracePeriodAbort = new AbortController()
  sleepUnlessAborted(ports.clock, abortTimeoutMs, gracePeriodAbort.signal).then(() => gracePeriodAbort.abort())
  try {
    return await awaitUnlessAborted(pendingAction, gracePeriodAbort.signal)
  } finally {
    gracePeriodAbort.abort()
  }
}

function getHandler<A extends ActionData>(
  { ports }: { readonly ports: EnginePorts<A> },
  action: A,
): EngineActionHandler<A, unknown, string | StepResult> {
  const actionType: A['type'] = action.type
  return ports.performers[actionType]
}

function toInDoubtStop(
  stepId: PartId,
  doubtReason: string,
  { canRepair, stillRuns: stillRunsAdvice }: Partial<Pick<StepInDoubtError, 'canRepair' | 'stillRuns'>>,
): RunStopReason {
  // `run resolve` is not suggested while the step is still running, since it can't help then.
  if (stillRunsAdvice) return { part: stepId, why: 'in-doubt', reason: doubtReason, stillRuns: stillRunsAdvice }
  const resolveAsChoices = canRepair ? 'repair' : 'done|not-done'
  return {
    part: stepId,
    why: 'in-doubt',
    reason: doubtReason,
    suggestion: `dcosctl run resolve ${stepId} --as ${resolveAsChoices} --reason …`,
    ...(canRepair && { canRepair }),
  }
}
