// Spares a node the hooks of its lane if it needs no work, and so is only checked.
import { flattenPart, type Lane, type Step } from '../plan/types.ts'
import type { RunDriver } from './driver.ts'
import type { RunState } from './state.ts'
import { probeWhetherStepIsDone } from './step.ts'

export const wasFoundInPlace = ({ steps }: RunState, { id }: Step): boolean => {
  const step = steps.get(id)
  return step?.is === 'finished' && step.found === 'in-place'
}

/** True if the lane has work, but no step of it has done anything, and none has anything to do. */
export async function isOnlyChecked(driver: RunDriver, { parts }: Lane): Promise<boolean> {
  for (const step of parts.flatMap(flattenPart)) {
    if (step.kind !== 'step' || wasFoundInPlace(driver.state, step)) continue
    if (driver.state.steps.get(step.id)?.is !== 'not-started') return false
    if (step.isHook) continue
    const answer = await probeWhetherStepIsDone(driver, step, driver.stopSignal)
    if (!answer || !('result' in answer) || answer.result !== 'in-place') return false
  }
  return parts.some(part => part.kind !== 'gate' && !('isHook' in part))
}
