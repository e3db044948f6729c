// Chooses the status mark that the screen shows for each part of a run.
import { isSettled } from '../../engine/resume-point.ts'
import { inPlan, type RunState } from '../../engine/state.ts'
import type { Part, PartId, Stage } from '../../plan/types.ts'
import type { Watch } from './watch.ts'

/** `stands` means that the part has started, but the run is no longer running. */
export type Mark = 'not-begun' | 'under-way' | 'done' | 'stopped' | 'stands'

export interface Row {
  readonly mark: Mark
  /** The first line is shown beside the mark, the others below it. */
  readonly lines: readonly string[]
  readonly rows: readonly Row[]
}

export const isRunning = ({ status }: RunState): boolean => status.is === 'running'

export const stopOf = ({ status }: RunState) =>
  status.is === 'paused' || status.is === 'failed' ? status.stop : undefined

/** Looks at the part alone. `getPartMarks` also considers which part of a sequence is the current one. */
function markOf(part: Part, watch: Watch): Mark {
  const { state } = watch
  const begun: Mark = isRunning(state) ? 'under-way' : 'stands'
  const stop = stopOf(state)
  const stoodHere = stop?.part === part.id
  switch (part.kind) {
    case 'step': {
      const { is } = inPlan(state.steps, part.id)
      if (is === 'finished') return 'done'
      if (is === 'failed' || is === 'in-doubt') return 'stopped'
      return is === 'started' || stoodHere ? begun : 'not-begun'
    }
    case 'gate': {
      const { is } = inPlan(state.gates, part.id)
      if (stoodHere && stop.why === 'gate') return 'stopped'
      if (is === 'unwell' || watch.sights.has(part.id) || stoodHere) return begun
      return is === 'passed' ? 'done' : 'not-begun'
    }
    case 'during': {
      if (inPlan(state.durings, part.id) === 'finished') return 'done'
      return together(marksOf([part.open, ...part.parts, part.close], watch, false), begun)
    }
    case 'rolling': {
      const { finished, dropped, lanes } = inPlan(state.rollings, part.id)
      if (finished + dropped === part.lanes.length) return 'done'
      const some = (is: string): boolean => [...lanes.values()].some(lane => lane.is === is)
      if (!isRunning(state) && (some('stopped') || (stoodHere && stop.why === 'gate'))) return 'stopped'
      return finished > 0 || stoodHere || some('under-way') || some('stopped') ? begun : 'not-begun'
    }
  }
}

const isOver = (part: Part, watch: Watch): boolean => isSettled(part, watch.state) || markOf(part, watch) === 'done'

/** Returns the marks of a sequence of parts. If `turn` is true, the first unfinished part is marked as running. */
export function marksOf(parts: readonly Part[], watch: Watch, turn: boolean): readonly Mark[] {
  const marks = parts.map(part => markOf(part, watch))
  const current = turn && isRunning(watch.state) ? parts.findIndex(part => !isOver(part, watch)) : -1
  return marks.map((mark, index) => (index === current ? 'under-way' : mark))
}

export function stageMarks(stages: readonly Stage[], watch: Watch): readonly Mark[] {
  const running = isRunning(watch.state)
  const marks = stages.map(({ parts }) => together(marksOf(parts, watch, false), running ? 'under-way' : 'stands'))
  const current = running ? stages.findIndex(({ parts }) => !parts.every(part => isOver(part, watch))) : -1
  return marks.map((mark, index) => (index === current ? 'under-way' : mark))
}

function together(marks: readonly Mark[], begun: Mark): Mark {
  if (marks.every(mark => mark === 'done')) return 'done'
  for (const mark of ['stopped', 'under-way', 'stands'] as const) if (marks.includes(mark)) return mark
  return marks.includes('done') ? begun : 'not-begun'
}

/** Describes an unfinished part of a run that is no longer running. */
export const describeUnfinished = (id: PartId, title: string, { steps }: RunState): string =>
  steps.get(id)?.is === 'started' ? `${title} (started; may still be running)` : `next: ${title}`
