// The scripts with which steps on nodes are started, followed and removed.
import { readScript } from '../../base/shell/script.ts'

export const checkNodeCanRunStepsScript = readScript(import.meta, 'scripts/can-run-steps.sh')
export const findOtherRunningStepScript = readScript(import.meta, 'scripts/other-step.sh')
export const stepStateScript = readScript(import.meta, 'scripts/step-state.sh')
export const stepSystemdWrapperScript = readScript(import.meta, 'scripts/step-unit.sh')
export const startStepScript = readScript(import.meta, 'scripts/start-step.sh')
export const followStepScript = readScript(import.meta, 'scripts/follow-step.sh')
export const removeStepScript = readScript(import.meta, 'scripts/remove-step.sh')
