// Chooses the status mark that the screen shows for each part of a run.
import { isOptionalStepFinishedOrFailed } from '../../engine/resume-point.ts'
import { getPartOrThrow, type RunState } from '../../engine/state.ts'
import type { PartId, PlanPart, Stage } from '../../plan/types.ts'
import type { ProgressTracker } from './progress-tracker.ts'

/**
 * The status shown beside a part of a run. `stands` means that the part has started, but the run is no longer running.
 */
export type StatusMark = 'not-begun' | 'under-way' | 'done' | 'stopped' | 'stands'

export interface ScreenRow {
  readonly mark: StatusMark
  /** The first line is shown beside the mark, the others below it. */
  readonly lines: readonly string[]
  readonly rows: readonly ScreenRow[]
}

export const isRunInProgress = ({ status }: RunState): boolean => status.is === 'running'

export const getPauseOrFailureReason = ({ status }: RunState) =>
  status.is === 'paused' || status.is === 'failed' ? status.stop : undefined

/**
 * Returns the status mark of one part, regardless of its neighbours. `getPartStatusMarks` also considers which part of a
 * sequence is the current one.
 */
function getPartMark(part: PlanPart, tracker: ProgressTracker): StatusMark {
  const { state } = tracker
  const markIfStarted: StatusMark = isRunInProgress(state) ? 'under-way' : 'stands'
  const stop = getPauseOrFailureReason(state)
  const hasStoppedHere = stop !== undefined && [part.id, 'soakGate' in part && part.soakGate.id].includes(stop.part)
  switch (part.kind) {
    case 'step': {
      const { is } = getPartOrThrow(state.steps, part.id)
      if (is === 'finished') return 'done'
      if (is === 'failed' || is === 'in-doubt') return 'stopped'
      return is === 'started' || hasStoppedHere ? markIfStarted : 'not-begun'
    }
    case 'gate': {
      const { is } = getPartOrThrow(state.gates, part.id)
      if (hasStoppedHere && stop.why === 'gate') return 'stopped'
      if (is === 'unwell' || tracker.statuses.has(part.id) || hasStoppedHere) return markIfStarted
      return is === 'passed' ? 'done' : 'not-begun'
    }
    case 'during': {
      if (getPartOrThrow(state.blocks, part.id) === 'finished') return 'done'
      return combineMarks(getPartStatusMarks([part.open, ...part.parts, part.close], tracker, false), markIfStarted)
    }
    case 'rolling': {
      const { doneCount, dropped, lanes } = getPartOrThrow(state.rollings, part.id)
      if (doneCount + dropped === part.lanes.length) return 'done'
      const hasLane = (wantedStatus: string): boolean => [...lanes.values()].some(lane => lane.is === wantedStatus)
      if (!isRunInProgress(state) && (hasLane('stopped') || (hasStoppedHere && stop.why === 'gate'))) return 'stopped'
      return doneCount > 0 || hasStoppedHere || hasLane('under-way') || hasLane('stopped') ? markIfStarted : 'not-begun'
    }
  }
}

export const isPartOver = (part: PlanPart, tracker: ProgressTracker): boolean =>
  isOptionalStepFinishedOrFailed(part, tracker.state) || getPartMark(part, tracker) === 'done'

/** Returns the marks of a sequence of parts. If `isCurrent` is true, the first unfinished part is marked as running. */
export function getPartStatusMarks(
  parts: readonly PlanPart[],
  tracker: ProgressTracker,
  isCurrent: boolean,
): readonly StatusMark[] {
  const marksInOrder = parts.map(part => getPartMark(part, tracker))
  const current = isCurrent && isRunInProgress(tracker.state) ? parts.findIndex(part => !isPartOver(part, tracker)) : -1
  return marksInOrder.map((mark, index) => (index === current ? 'under-way' : mark))
}

export function getStageStatusMarks(stages: readonly Stage[], tracker: ProgressTracker): readonly StatusMark[] {
  const isRunning = isRunInProgress(tracker.state)
  const stageMarks = stages.map(({ parts }) =>
    combineMarks(getPartStatusMarks(parts, tracker, false), isRunning ? 'under-way' : 'stands'),
  )
  const currentIndex = isRunning ? stages.findIndex(({ parts }) => !parts.every(part => isPartOver(part, tracker))) : -1
  return stageMarks.map((mark, index) => (index === currentIndex ? 'under-way' : mark))
}

function combineMarks(marks: readonly StatusMark[], markIfPartlyDone: StatusMark): StatusMark {
  if (marks.every(mark => mark === 'done')) return 'done'
  for (const mark of ['stopped', 'under-way', 'stands'] as const) if (marks.includes(mark)) return mark
  return marks.includes('done') ? markIfPartlyDone : 'not-begun'
}

/** Describes an unfinished part of a run that is no longer running. */
export const describeUnfinishedPart = (partId: PartId, partTitle: string, { steps }: RunState): string =>
  steps.get(partId)?.is === 'started' ? `${partTitle} (started; may still be running)` : `next: ${partTitle}`
