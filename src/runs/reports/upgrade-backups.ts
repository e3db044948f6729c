// Reports the results of a rollout's later backups, and of copying them.
import { type Suggestion, suggest, uniqueSuggestions } from '../../base/text/suggestion.ts'
import type { RunState } from '../../engine/state.ts'
import { isFinalBackup } from '../../plan/final-backup.ts'
import { type ActionData, listTopLevelSteps, type PartId } from '../../plan/types.ts'

export interface FailedOptionalStep {
  readonly part: PartId
  readonly error: string
}

/** Returns the name of that step's backup, if it was taken and passed its check. */
function findTakenBackup(state: RunState, isWanted: (action: ActionData) => boolean): string | undefined {
  const backupStep = listTopLevelSteps(state.plan).find(({ action }) => isWanted(action))
  return backupStep && state.steps.get(backupStep.id)?.is === 'finished' ? state.names.get(backupStep.id) : undefined
}

export const findBackupAfterMasterUpgrade = (state: RunState): string | undefined =>
  findTakenBackup(state, action => action.type === 'take-second-backup' && !isFinalBackup(action))

export const findFinalBackup = (state: RunState): string | undefined => findTakenBackup(state, isFinalBackup)

export const backUpNewTasksSuggestion = suggest`take a backup; a restore of an older one would end the new tasks:  dcosctl backup`

export const takeNewBackupSuggestion = suggest`take a new backup; older ones can't restore everything:  dcosctl backup`

/** Returns a warning for each optional step that failed. `text` and `suggestions` are for printing. */
export function collectRunWarnings(runState: RunState): {
  readonly warnings: readonly FailedOptionalStep[]
  readonly text: readonly string[]
  readonly suggestions: readonly Suggestion[]
} {
  const failedSteps = listTopLevelSteps(runState.plan).flatMap(({ id: part, optional: isOptional, action }) => {
    const step = runState.steps.get(part)
    return isOptional && step?.is === 'failed' ? [{ part, error: step.error, ...describeOptionalStep(action) }] : []
  })
  return {
    warnings: failedSteps.map(({ part, error }) => ({ part, error })),
    text: failedSteps.map(({ error, subject }) => `Warning: ${subject} failed: ${error.replace(/\.?$/, '.')}`),
    suggestions: uniqueSuggestions(failedSteps.map(({ suggestion }) => suggestion)),
  }
}

function describeOptionalStep(action: ActionData): { readonly subject: string; readonly suggestion: Suggestion } {
  if (action.type === 'copy-backup')
    return { subject: 'a copy of a backup', suggestion: suggest`fill the other stores:  dcosctl backup copy` }
  if (isFinalBackup(action)) return { subject: 'the backup of the new tasks', suggestion: backUpNewTasksSuggestion }
  return { subject: 'the backup of the upgraded masters', suggestion: takeNewBackupSuggestion }
}
