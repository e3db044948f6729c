// Steps whose failure is only a warning. Each is tried until it has finished or failed once.
import type { Step } from '../plan/types.ts'
import type { Drive } from './driver.ts'
import type { Stop } from './events.ts'
import { isHalt } from './keep-going.ts'
import { inPlan } from './state.ts'
import { runStep } from './step.ts'

/** Returns a stop only if the whole run has to halt. */
export async function runOptionalStep(drive: Drive, step: Step): Promise<Stop | undefined> {
  const stop = await runStep(drive, step)
  if (!stop || isHalt(stop)) return stop
  if (inPlan(drive.state.steps, step.id).is !== 'failed')
    await drive.record({ event: 'step-failed', part: step.id, error: stop.reason })
  drive.tell({ event: 'said', part: step.id, text: 'This is only a warning. The run goes on.' })
  return undefined
}
