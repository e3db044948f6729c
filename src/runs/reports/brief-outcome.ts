// Shortens the end of a run for the screen. JSON, `--verbose` and `run show` have all of it.

import { getSuggestedArgs, type Suggestion, shell, suggestsCommand } from '../../base/text/suggestion.ts'
import type { RunStopReason } from '../../engine/events.ts'
import { describeFinding } from '../../engine/gate.ts'
import { findGate } from '../../engine/plan-parts.ts'
import type { RunState } from '../../engine/state.ts'
import { offersOverride } from '../../plan/override.ts'
import { pointsToCheck } from './overview-hints.ts'

export const maxNextSteps = 3

const toSentence = (text: string): string => text.replace(/\.?$/, '.')

/** Says why a run has stopped, in a line for each fact. `heading` is such as "The backup failed". */
export function describeStop(
  heading: string,
  { part: partId, why: stopKind, reason }: RunStopReason,
  { plan, gates: gateStates, steps: stepStates }: RunState,
): readonly string[] {
  const stoppingGateState = gateStates.get(partId)
  if (stopKind === 'gate' && findGate(plan, partId)?.check.type === 'operator-agrees')
    return [`${heading} for your decision.`, toSentence(`Found: ${stoppingGateState?.verdict?.observed}`)]
  if (stopKind === 'gate' && stoppingGateState?.is === 'unwell' && stoppingGateState.verdict)
    return [
      `${heading}, because a check did not pass.`,
      toSentence(`Expected: ${findGate(plan, partId)?.title}`),
      toSentence(`Found: ${describeFinding(stoppingGateState.verdict)}`),
    ]
  if (stopKind === 'budget' || (stopKind === 'step' && stepStates.get(partId)?.is === 'failed'))
    return [`${heading}.`, toSentence(reason)]
  return [toSentence(`${heading}: ${reason}`)]
}

export const suggestsRollback = (suggestion: Suggestion): boolean =>
  getSuggestedArgs(suggestion).slice(0, 3).join(' ') === 'dcosctl run rollback'

const suggestsHold = (suggestion: Suggestion): boolean =>
  getSuggestedArgs(suggestion).slice(0, 3).join(' ') === 'dcosctl run hold'

const suggestsLogs = (suggestion: Suggestion): boolean =>
  getSuggestedArgs(suggestion).slice(0, 3).join(' ') === 'dcosctl node logs'

/**
 * Chooses the likeliest steps for a paused run: the repairs, the resume, and then other ways on.
 * @param seeAllCommand takes the place of the resume if not all repairs fit before it
 * @param gateAdvice what the gate advises, if a diagnosis has found the cause since
 */
export function chooseNextSteps(
  suggestions: readonly Suggestion[],
  seeAllCommand: Suggestion,
  gateAdvice?: Suggestion,
): readonly Suggestion[] {
  const resumeIndex = suggestions.findIndex(suggestion => suggestsCommand(suggestion, shell`dcosctl run resume`))
  const preResumeSteps = resumeIndex === -1 ? suggestions : suggestions.slice(0, resumeIndex)
  const candidates = preResumeSteps.length > 1 ? preResumeSteps.filter(step => !pointsToCheck(step)) : preResumeSteps
  // A hold, or a search for a cause that is known, must not take the place of the resume.
  const isRepair = (step: Suggestion) => !suggestsHold(step) && !(step === gateAdvice && suggestsLogs(step))
  const repairSteps = candidates.length < maxNextSteps ? candidates : candidates.filter(isRepair)
  if (suggestions.length > maxNextSteps && repairSteps.length >= maxNextSteps)
    return [...repairSteps.slice(0, maxNextSteps - 1), seeAllCommand]
  const fromResumeOn = suggestions.slice(preResumeSteps.length)
  const canRollBack = fromResumeOn.some(suggestsRollback)
  return [...repairSteps, ...fromResumeOn.filter(step => !canRollBack || !offersOverride(step))].slice(0, maxNextSteps)
}
