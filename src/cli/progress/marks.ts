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
  switch (part.kind) {
    case 'step':
      return getStepMark(part, tracker.state)
    case 'gate':
      return getGateMark(part, tracker)
    case 'during':
      return getDuringMark(part, tracker)
    case 'rolling':
      return getRollingMark(part, tracker.state)
  }
}

type PartOf<Kind extends PlanPart['kind']> = Extract<PlanPart, { readonly kind: Kind }>

const getMarkIfStarted = (state: RunState): StatusMark => (isRunInProgress(state) ? 'under-way' : 'stands')

/** Returns the reason for the run's pause or failure, if the run has stopped at this part or at its soak. */
function findStopAt(part: PlanPart, state: RunState) {
  const stop = getPauseOrFailureReason(state)
  if (stop === undefined) return undefined
  const isAtSoak = 'soakGate' in part && stop.part === part.soakGate.id
  return stop.part === part.id || isAtSoak ? stop : undefined
}

function getStepMark(step: PartOf<'step'>, state: RunState): StatusMark {
  const { is } = getPartOrThrow(state.steps, step.id)
  if (is === 'finished') return 'done'
  if (is === 'failed' || is === 'in-doubt') return 'stopped'
  if (is === 'started' || findStopAt(step, state)) return getMarkIfStarted(state)
  return 'not-begun'
}

function getGateMark(gate: PartOf<'gate'>, { state, statuses }: ProgressTracker): StatusMark {
  const { is } = getPartOrThrow(state.gates, gate.id)
  const stop = findStopAt(gate, state)
  if (stop?.why === 'gate') return 'stopped'
  // A gate that has passed can be asked again, so the signs of work count before its pass.
  if (is === 'unwell' || statuses.has(gate.id) || stop) return getMarkIfStarted(state)
  return is === 'passed' ? 'done' : 'not-begun'
}

function getDuringMark({ id, open, parts, close }: PartOf<'during'>, tracker: ProgressTracker): StatusMark {
  if (getPartOrThrow(tracker.state.blocks, id) === 'finished') return 'done'
  return combineMarks(getPartStatusMarks([open, ...parts, close], tracker, false), getMarkIfStarted(tracker.state))
}

function getRollingMark(rolling: PartOf<'rolling'>, state: RunState): StatusMark {
  const { doneCount, dropped, lanes } = getPartOrThrow(state.rollings, rolling.id)
  if (doneCount + dropped === rolling.lanes.length) return 'done'

  const stop = findStopAt(rolling, state)
  const hasLane = (wantedStatus: string): boolean => lanes.values().some(lane => lane.is === wantedStatus)
  if (stop?.why === 'gate') return 'stopped'
  // While the run is in progress, the other lanes may go on beside one that has stopped.
  if (hasLane('stopped')) return isRunInProgress(state) ? 'under-way' : 'stopped'
  if (doneCount > 0 || stop || hasLane('under-way')) return getMarkIfStarted(state)
  return 'not-begun'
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
    combineMarks(getPartStatusMarks(parts, tracker, false), getMarkIfStarted(tracker.state)),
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
