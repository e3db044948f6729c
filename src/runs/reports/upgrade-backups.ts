// Reports the results of an upgrade's second backup, and of copying both backups.
import { type Suggestion, suggest, uniqueSuggestions } from '../../base/text/suggestion.ts'
import type { RunState } from '../../engine/state.ts'
import { listTopLevelSteps, type PartId } from '../../plan/types.ts'

export interface FailedOptionalStep {
  readonly part: PartId
  readonly error: string
}

/** Returns the name of the second backup, if it was taken and passed its check. */
export function findBackupAfterMasterUpgrade(state: RunState): string | undefined {
  const backupStep = listTopLevelSteps(state.plan).find(({ action }) => action.do === 'take-second-backup')
  return backupStep && state.steps.get(backupStep.id)?.is === 'finished' ? state.names.get(backupStep.id) : undefined
}

export const takeNewBackupSuggestion = suggest`take a new backup; older ones can't restore everything:  dcosctl backup`

/** Returns a warning for each optional step that failed. `text` and `suggestions` are for printing. */
export function collectRunWarnings(runState: RunState): {
  readonly warnings: readonly FailedOptionalStep[]
  readonly text: readonly string[]
  readonly suggestions: readonly Suggestion[]
} {
  const failedSteps = listTopLevelSteps(runState.plan).flatMap(({ id: part, optional: isOptional, action }) => {
    const step = runState.steps.get(part)
    return isOptional && step?.is === 'failed' ? [{ part, error: step.error, isCopy: action.do === 'copy-backup' }] : []
  })
  const copyHint = suggest`fill the other stores:  dcosctl backup copy`
  return {
    warnings: failedSteps.map(({ part, error }) => ({ part, error })),
    text: failedSteps.map(
      ({ error, isCopy }) =>
        `Warning: ${isCopy ? 'a copy of a backup' : 'the backup of the upgraded masters'} failed: ${error.replace(/\.?$/, '.')}`,
    ),
    suggestions: uniqueSuggestions(failedSteps.map(({ isCopy }) => (isCopy ? copyHint : takeNewBackupSuggestion))),
  }
}
