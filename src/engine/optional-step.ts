// Steps whose failure is only a warning. Each is tried until it has finished or failed once.
import type { Step } from '../plan/types.ts'
import type { RunDriver } from './driver.ts'
import type { RunStopReason } from './events.ts'
import { haltsWholeRun } from './keep-going.ts'
import { getPartOrThrow } from './state.ts'
import { runStep } from './step.ts'

/** Runs a step whose failure is only a warning. Returns a reason to stop only if the whole run has to halt. */
export async function runOptionalStep(driver: RunDriver, step: Step): Promise<RunStopReason | undefined> {
  const stopReason = await runStep(driver, step)
  if (!stopReason || haltsWholeRun(stopReason)) return stopReason
  if (getPartOrThrow(driver.state.steps, step.id).is !== 'failed')
    await driver.record({ event: 'step-failed', part: step.id, error: stopReason.reason })
  driver.emit({ event: 'said', part: step.id, text: 'This is only a warning. The run goes on.' })
  return undefined
}
