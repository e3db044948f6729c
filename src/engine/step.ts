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

/**
 * Runs one step, and returns why it stopped, or `undefined` if it is done. Between the last check of the lock and
 * `perform` nothing is awaited, so that nothing can change meanwhile.
 */
export async function runStep(driver: RunDriver, step: Step): Promise<RunStopReason | undefined> {
  const { id: part } = step
  const haltReason = driver.halted(part)
  if (haltReason) return haltReason

  driver.ports.lookingAt(part)
  const probeResult =
    step.isHook && (await driver.isOnlyChecked?.())
      ? ({ result: 'in-place' } as const)
      : await probeWhetherStepIsDone(driver, step, driver.stopSignal)
  if (!probeResult) return driver.halted(part)
  if ('error' in probeResult) {
    const failureText = `${step.title}: can't tell whether it was done already: ${errorMessage(probeResult.error)}`
    const probeErrorSuggestion = findErrorSuggestion(probeResult.error)
    return { part, why: 'step', reason: failureText, ...(probeErrorSuggestion && { suggestion: probeErrorSuggestion }) }
  }

  if (probeResult.result === 'absent' && driver.underWay.delete(part)) {
    // The resume assumed that this step was running and skipped its gates, so check them now.
    const gates = listGatesBeforeStep(driver.state.plan, part)
    return (await runPartsUntilOneStops(driver, gates, gate => waitForGates(driver, [gate]))) ?? runStep(driver, step)
  }

  const { is: status } = getPartOrThrow(driver.state.steps, part)
  const newEvents = status === 'started' ? [] : [{ event: 'step-started', part } as const]
  if (probeResult.result === 'in-place') {
    const found = status === 'not-started' ? 'in-place' : 'absent'
    await driver.record(...newEvents, { event: 'step-finished', part, found, evidence: 'was done already' })
    return undefined
  }
  if (typeof probeResult.result === 'object' && status !== 'resolved-not-done')
    return toInDoubtStop(part, probeResult.result.unclear, probeResult.result)

  const notAdmittedStopReason = probeResult.result === 'under-way' ? undefined : await driver.admit?.(part)
  if (notAdmittedStopReason) return notAdmittedStopReason

  if (newEvents.length > 0) await driver.record(...newEvents)
  try {
    await awaitUnlessAborted(driver.ports.lock.assertHeld(), driver.stopSignal)
  } catch (error) {
    if (error instanceof LockLostError) return { part, why: 'lock-lost', reason: errorMessage(error) }
    return { part, why: 'lock-lost', reason: `can't confirm the lock on the cluster: ${errorMessage(error)}` }
  }
  return driver.halted(part) ?? (await performAndRecord(driver, step))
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
    const haltReason = driver.halted(stepId)
    if (haltReason && driver.detachSignal.aborted) return haltReason // a resume will probe the step again
    if (error instanceof StepStillRunningError)
      return { part: stepId, why: 'step', reason: error.message, stillRuns: error.suggestions }
    if (error instanceof StepInDoubtError) return toInDoubtStop(stepId, error.message, error)
    await driver.record({ event: 'step-failed', part: stepId, error: errorMessage(error) })
    const suggestion = findErrorSuggestion(error)
    return {
      part: stepId,
      why: 'step',
      reason: `${title} failed: ${errorMessage(error)}`,
      ...(suggestion && { suggestion }),
    }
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
  // Don't suggest `run resolve`: it can't help while that step is still running.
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
