// Makes the rows of a run's screen. `screen.ts` draws them.
import type { Stop } from '../../engine/events.ts'
import { inPlan } from '../../engine/state.ts'
import type { LanePart, Part, PartId } from '../../plan/types.ts'
import { sayClock, sayRoughly } from './durations.ts'
import { rollingRow } from './lanes.ts'
import { describeUnfinished, isRunning, type Mark, marksOf, type Row, stageMarks, stopOf } from './marks.ts'
import { titleWithDetails } from './titles.ts'
import type { Watch } from './watch.ts'

export interface ScreenContent {
  readonly head: readonly string[]
  readonly rows: readonly Row[]
  readonly foot: readonly string[]
}

/** The limit on lines for lanes, even on a very tall terminal. */
const mostLaneLines = 20

/** `height` is in lines, and `now` in milliseconds since the epoch. */
export function screenContent(watch: Watch, height: number, now: number): ScreenContent {
  const { state, begunAt } = watch
  const marks = stageMarks(state.plan.stages, watch)
  const lasted = sayRoughly((now - begunAt) / 1000)
  const head = [state.plan.title, isRunning(state) ? `run ${state.run}, started ${lasted} ago` : `run ${state.run}`]
  const foot = footOf(watch, lasted)

  const shown = state.plan.stages.map(({ parts }, index) => {
    const mark = marks[index] ?? 'not-begun'
    return mark === 'done' || mark === 'not-begun' ? [] : parts
  })
  const details = 3 // lines reserved for the running part's state, the reason a `rolling` waits, and a two-line footer
  const others = head.length + foot.length + marks.length + shown.flat().length + details
  const lines = Math.min(mostLaneLines, Math.max(2, height - others - 1))

  const rows = state.plan.stages.map(({ title }, index): Row => {
    const mark = marks[index] ?? 'not-begun'
    const parts = shown[index] ?? []
    const turn = mark === 'under-way'
    return {
      mark,
      lines: [mark === 'not-begun' && !isRunning(state) ? `${title} (not started)` : title],
      rows: partRows(parts, watch, { turn, lines, now }),
    }
  })
  return { head, rows, foot }
}

interface Room {
  readonly turn: boolean
  /** The number of lines available for lanes. */
  readonly lines: number
  readonly now: number
}

function partRows(parts: readonly Part[], watch: Watch, room: Room): readonly Row[] {
  const marks = marksOf(parts, watch, room.turn)
  return parts.map((part, index) => partRow(part, marks[index] ?? 'not-begun', watch, room))
}

function partRow(part: Part, mark: Mark, watch: Watch, room: Room): Row {
  switch (part.kind) {
    case 'rolling':
      return rollingRow(part, mark, watch, room)
    case 'during':
      return duringRow(part, mark, watch, room)
    case 'step':
      return { mark, lines: stepLines(part.id, part.title, mark, watch, room.now), rows: [] }
    case 'gate':
      return { mark, lines: gateLines(part.id, part.title, mark, watch, room.now), rows: [] }
  }
}

function duringRow(
  { title, open, parts, close }: Extract<LanePart, { kind: 'during' }>,
  mark: Mark,
  watch: Watch,
  room: Room,
): Row {
  const shown = mark === 'done' || mark === 'not-begun' ? [] : [open, ...parts, close]
  return { mark, lines: [title], rows: partRows(shown, watch, { ...room, turn: mark === 'under-way' }) }
}

function stepLines(id: PartId, title: string, mark: Mark, watch: Watch, now: number): readonly string[] {
  const step = inPlan(watch.state.steps, id)
  if (step.is === 'finished') return [titleWithDetails(title, step.evidence)]
  if (mark === 'stopped' && step.is === 'failed') return [`${title} failed`, step.error]
  if (mark === 'stopped' && step.is === 'in-doubt') return [title, step.reason]
  return linesUnderWay(id, title, mark, watch, now)
}

function gateLines(id: PartId, title: string, mark: Mark, watch: Watch, now: number): readonly string[] {
  const gate = inPlan(watch.state.gates, id)
  if (mark === 'done' && gate.verdict) return [titleWithDetails(title, gate.verdict.saw)]
  const stop = stopOf(watch.state)
  if (mark === 'stopped' && stop?.part === id) return [title, ...sawAndWanted(gate.verdict)]
  return linesUnderWay(id, title, mark, watch, now)
}

function linesUnderWay(id: PartId, title: string, mark: Mark, watch: Watch, now: number): readonly string[] {
  if (mark === 'stands') return [describeUnfinished(id, title, watch.state)]
  if (mark !== 'under-way') return [title]
  return [`${title}${sayClock(id, watch, now)}`, ...sightOf(id, watch)]
}

const sawAndWanted = (verdict: { readonly saw: string; readonly wanted: string } | undefined): readonly string[] =>
  verdict ? [`${verdict.saw} (expected: ${verdict.wanted})`] : []

const sightOf = (id: PartId, { sights }: Watch): readonly string[] => {
  const sight = sights.get(id)
  return sight ? [sight.text] : []
}

/** Returns true if the part's own row already shows why the run stopped. */
const isShown = ({ why }: Stop): boolean => why === 'gate' || why === 'step' || why === 'in-doubt'

/** Returns the footer, which says that the run is stopping or how it ended. */
function footOf({ state, stopping }: Watch, lasted: string): readonly string[] {
  const { status } = state
  switch (status.is) {
    case 'running':
      return stopping === undefined ? [] : [stopping]
    case 'paused':
      return [`Paused ${lasted} after the start${isShown(status.stop) ? '' : `: ${status.stop.reason}`}`]
    case 'failed':
      return [`Failed ${lasted} after the start${isShown(status.stop) ? '' : `: ${status.stop.reason}`}`]
    case 'finished':
      return [`It took ${lasted}`]
    case 'abandoned':
      return [`Abandoned by ${status.by}: ${status.reason}`]
  }
}
