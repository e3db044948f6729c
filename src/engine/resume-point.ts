// Finds the part from which a run continues, and the gates to ask again.
// Gates before a finished or running step are not asked again. Gates after the last finished step
// are. So are gates before a step that was intended but never started: hours may have passed.
import type { Gate, PartId, Plan, PlanPart, Stage } from '../plan/types.ts'
import { hasLaneWorked } from './lane-progress.ts'
import { visitParts } from './plan-parts.ts'
import { getPartOrThrow, type RunState } from './state.ts'

export interface ResumeState {
  readonly state: RunState
  /** Steps that an earlier process started, and that were found running or done. */
  readonly underWay: ReadonlySet<PartId>
}

function isFinished(part: Exclude<PlanPart, Gate>, { state }: ResumeState): boolean {
  switch (part.kind) {
    case 'step':
      return getPartOrThrow(state.steps, part.id).is === 'finished'
    case 'during':
      return getPartOrThrow(state.blocks, part.id) === 'finished'
    case 'rolling': {
      const { doneCount: doneLaneCount, dropped: droppedCount } = getPartOrThrow(state.rollings, part.id)
      return doneLaneCount + droppedCount === part.lanes.length
    }
  }
}

/** Returns true for an optional step that has finished or failed, and so won't run again. */
export const isOptionalStepFinishedOrFailed = (part: PlanPart, { steps }: RunState): boolean =>
  part.kind === 'step' && part.optional === true && ['finished', 'failed'].includes(getPartOrThrow(steps, part.id).is)

/**
 * Drops optional steps that have finished or failed. They changed nothing, so the gates before them still guard what
 * follows.
 */
const withoutEndedOptionalSteps = <P extends PlanPart>(parts: readonly P[], { state }: ResumeState): readonly P[] =>
  parts.filter(part => !isOptionalStepFinishedOrFailed(part, state))

/** Returns the parts that are left to run, including the gates that must be checked again. */
export function listRemainingParts<P extends PlanPart>(allParts: readonly P[], resumeState: ResumeState): readonly P[] {
  const relevantParts = withoutEndedOptionalSteps(allParts, resumeState)
  const firstUnfinishedIndex = relevantParts.findIndex(part => part.kind !== 'gate' && !isFinished(part, resumeState))
  const nextPartIndex = firstUnfinishedIndex === -1 ? relevantParts.length : firstUnfinishedIndex
  const nextPart = relevantParts[nextPartIndex]
  if (nextPart?.kind === 'step' && resumeState.underWay.has(nextPart.id)) return relevantParts.slice(nextPartIndex)
  return relevantParts.slice(relevantParts.slice(0, nextPartIndex).findLastIndex(({ kind }) => kind !== 'gate') + 1)
}

/** Returns the index of the first stage with work left, or with gates after the last finished step. */
export function findResumeStageIndex(plan: Plan, resumeState: ResumeState): number {
  const stages = plan.stages.map(stage => ({ ...stage, parts: withoutEndedOptionalSteps(stage.parts, resumeState) }))
  const firstUnfinishedIndex = stages.findIndex(({ parts }) =>
    parts.some(part => part.kind !== 'gate' && !isFinished(part, resumeState)),
  )
  const unfinishedOrEndIndex = firstUnfinishedIndex === -1 ? stages.length : firstUnfinishedIndex
  const unfinishedStage = stages[unfinishedOrEndIndex]
  if (unfinishedStage && hasProgress(unfinishedStage, resumeState)) return unfinishedOrEndIndex
  return Math.max(
    0,
    stages.slice(0, unfinishedOrEndIndex).findLastIndex(({ parts }) => parts.some(({ kind }) => kind !== 'gate')),
  )
}

function hasProgress({ parts }: Stage, { state, underWay: underWayStepIds }: ResumeState): boolean {
  let hasAnyStepBegun = false
  visitParts(parts, {
    step: ({ id }) => {
      hasAnyStepBegun ||= underWayStepIds.has(id) || getPartOrThrow(state.steps, id).is === 'finished'
    },
    // Its node may be down, and the gates before the stage would then keep it so. A lane has gates of its own.
    rolling: ({ id, lanes }) => {
      const { failures } = getPartOrThrow(state.rollings, id)
      hasAnyStepBegun ||= lanes.some(lane => failures.has(lane.node) && hasLaneWorked(state, lane))
    },
  })
  return hasAnyStepBegun
}
