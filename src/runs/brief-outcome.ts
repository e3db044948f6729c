// Shortens the end of a run for the screen. JSON, `--verbose` and `run show` have all of it.

import { getSuggestedArgs, type Suggestion, shell, suggestsCommand } from '../base/text/suggestion.ts'
import type { RunStopReason } from '../engine/events.ts'
import { describeFinding } from '../engine/gate.ts'
import { findGate } from '../engine/plan-parts.ts'
import type { RunState } from '../engine/state.ts'
import { offersOverride } from '../plan/override.ts'
import { pointsToCheck } from './overview-hints.ts'

export const maxNextSteps = 3

const toSentence = (text: string): string => text.replace(/\.?$/, '.')

/** Says why a run has stopped, in a line for each fact. `heading` is such as "The backup failed". */
export function describeStop(
  heading: string,
  { part, why, reason }: RunStopReason,
  { plan, gates, steps }: RunState,
): readonly string[] {
  const gateState = gates.get(part)
  if (why === 'gate' && findGate(plan, part)?.check.ask === 'operator-agrees')
    return [`${heading} for your decision.`, toSentence(`Found: ${gateState?.verdict?.saw}`)]
  if (why === 'gate' && gateState?.is === 'unwell' && gateState.verdict)
    return [
      `${heading}, because a check did not pass.`,
      toSentence(`Expected: ${findGate(plan, part)?.title}`),
      toSentence(`Found: ${describeFinding(gateState.verdict)}`),
    ]
  if (why === 'budget' || (why === 'step' && steps.get(part)?.is === 'failed'))
    return [`${heading}.`, toSentence(reason)]
  return [toSentence(`${heading}: ${reason}`)]
}

export const suggestsRollback = (suggestion: Suggestion): boolean =>
  getSuggestedArgs(suggestion).slice(0, 3).join(' ') === 'dcosctl run rollback'

const suggestsHold = (suggestion: Suggestion): boolean =>
  getSuggestedArgs(suggestion).slice(0, 3).join(' ') === 'dcosctl run hold'

/**
 * Chooses the likeliest steps for a paused run: the repairs, the resume, and then other ways on.
 * @param seeAllStep takes the place of the resume if not all repairs fit before it
 */
export function chooseNextSteps(suggestions: readonly Suggestion[], seeAllStep: Suggestion): readonly Suggestion[] {
  const resumeIndex = suggestions.findIndex(suggestion => suggestsCommand(suggestion, shell`dcosctl run resume`))
  const beforeResume = resumeIndex === -1 ? suggestions : suggestions.slice(0, resumeIndex)
  const candidates = beforeResume.length > 1 ? beforeResume.filter(step => !pointsToCheck(step)) : beforeResume
  // A hold repairs nothing, so it must not take the place of the resume.
  const repairSteps = candidates.length < maxNextSteps ? candidates : candidates.filter(step => !suggestsHold(step))
  if (suggestions.length > maxNextSteps && repairSteps.length >= maxNextSteps)
    return [...repairSteps.slice(0, maxNextSteps - 1), seeAllStep]
  const continueSteps = suggestions.slice(beforeResume.length)
  const canRollBack = continueSteps.some(suggestsRollback)
  return [...repairSteps, ...continueSteps.filter(step => !canRollBack || !offersOverride(step))].slice(0, maxNextSteps)
}
