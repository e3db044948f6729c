// Builds the progress display of a node-by-node (`rolling`) part: totals, then a row per active or failed node.
import { getPartOrThrow, type LaneState, type RollingState } from '../../engine/state.ts'
import type { Lane, LanePart, NodeName, PartId, RollingPart } from '../../plan/types.ts'
import { formatPartTimer, formatRoughDuration } from './durations.ts'
import {
  describeUnfinishedPart,
  getPauseOrFailureReason,
  isRunInProgress,
  type ScreenRow,
  type StatusMark,
} from './marks.ts'
import type { ProgressTracker } from './progress-tracker.ts'
import { withoutNodePrefix } from './titles.ts'

export function buildRollingProgressRow(
  rolling: RollingPart,
  mark: StatusMark,
  tracker: ProgressTracker,
  { lines, now }: { readonly lines: number; readonly now: number },
): ScreenRow {
  const state = getPartOrThrow(tracker.state.rollings, rolling.id)
  const left = isRunInProgress(tracker.state) ? tracker.timeLeft.formatTimeLeft(rolling, now) : undefined
  const text = [
    `${rolling.title}: ${formatLaneCounts(rolling, state, tracker)}${left === undefined ? '' : `, ${left}`}`,
  ]
  if (mark === 'done' || mark === 'not-begun') return { mark, lines: text, rows: [] }

  const waits = tracker.statuses.get(rolling.id)
  if (waits && isRunInProgress(tracker.state))
    text.push(`${waits.text} (${formatRoughDuration((now - waits.at) / 1000)})`)
  const stop = getPauseOrFailureReason(tracker.state)
  if (stop?.part === rolling.id && stop.why === 'gate') text.push(stop.reason)
  return { mark, lines: text, rows: laneRows(rolling, state, tracker, lines, now) }
}

function formatLaneCounts(
  { lanes }: RollingPart,
  state: RollingState,
  { state: { held, status } }: ProgressTracker,
): string {
  const of = { waiting: 0, 'under-way': 0, finished: 0, stopped: 0, dropped: 0 }
  let onHold = 0
  for (const [node, { is }] of state.lanes) {
    of[is]++
    if (is === 'waiting' && held.has(node)) onHold++
  }
  const running = status.is === 'running'
  const output = [`${of.finished} of ${lanes.length} done`]
  if (of['under-way'] > 0) output.push(`${of['under-way']} ${running ? 'in progress' : 'started'}`)
  if (of.stopped > 0) output.push(`${of.stopped} failed`)
  if (of.dropped > 0) output.push(`${of.dropped} gone`)
  if (onHold > 0) output.push(`${onHold} on hold`)
  if (!running && of.waiting > onHold) output.push(`${of.waiting - onHold} not started`)
  return output.join(', ')
}

/** Returns a row for each failed or active node. Failed nodes come first: there are few, and they need attention. */
function laneRows(
  rolling: RollingPart,
  state: RollingState,
  tracker: ProgressTracker,
  lines: number,
  now: number,
): readonly ScreenRow[] {
  const stopped: Lane[] = []
  const underWay: Lane[] = []
  for (const lane of rolling.lanes) {
    const { is } = getPartOrThrow(state.lanes, lane.node)
    if (is === 'stopped') stopped.push(lane)
    else if (is === 'under-way') underWay.push(lane)
  }
  const hasRoomForDetails = (stopped.length + underWay.length) * 3 <= lines
  const forStopped = Math.min(stopped.length, underWay.length === 0 ? lines : Math.max(1, Math.floor(lines / 2)))
  const width = nameWidth([...stopped, ...underWay])
  const row = (lane: Lane): ScreenRow =>
    laneRow(lane, getPartOrThrow(state.lanes, lane.node), rolling.id, tracker, now, { hasRoomForDetails, width })
  return [
    ...limitRows(forStopped, stopped, row, more => `${more} more failed`, 'stopped'),
    ...limitRows(lines - forStopped, underWay, row, more => `${more} more in progress`, 'under-way'),
  ]
}

/** Returns at most `maxRows` rows. The last one counts the lanes that did not fit. */
function limitRows(
  maxRows: number,
  lanes: readonly Lane[],
  row: (lane: Lane) => ScreenRow,
  formatMore: (amount: number) => string,
  mark: StatusMark,
): readonly ScreenRow[] {
  if (lanes.length <= maxRows) return lanes.map(row)
  const shown = lanes.slice(0, Math.max(0, maxRows - 1))
  return [...shown.map(row), { mark, lines: [formatMore(lanes.length - shown.length)], rows: [] }]
}

interface LaneSpace {
  /** True if there is room to put details on their own lines. */
  readonly hasRoomForDetails: boolean
  /** The width of the node name column. */
  readonly width: number
}

function laneRow(
  { node, parts }: Lane,
  lane: LaneState,
  rolling: PartId,
  tracker: ProgressTracker,
  now: number,
  { hasRoomForDetails, width }: LaneSpace,
): ScreenRow {
  const name = node.padEnd(width)
  if (lane.is === 'stopped') {
    // Keep this short: the error printed below the screen gives the full reason.
    const saw = lane.stop.why === 'gate' ? tracker.state.gates.get(lane.stop.part)?.verdict?.saw : undefined
    return {
      mark: 'stopped',
      lines: [
        `${name}  ${withoutNodePrefix(node, saw?.startsWith(`${node} `) ? saw.slice(node.length + 1) : (saw ?? lane.stop.reason))}`,
      ],
      rows: [],
    }
  }
  const because = lane.is === 'under-way' ? lane.because : ''
  const mark = isRunInProgress(tracker.state) ? 'under-way' : 'stands'
  const at = findCurrentPart(parts, tracker.at.get(rolling)?.get(node), tracker)
  if (!at) return { mark, lines: [`${name}  starting: ${because}`], rows: [] }

  const title = tracker.titles.get(at.id)?.title ?? at.title
  if (mark === 'stands')
    return { mark, lines: [`${name}  ${describeUnfinishedPart(at.id, title, tracker.state)}`], rows: [] }

  const clocked = `${name}  ${title}${formatPartTimer(at.id, tracker, now)}`
  const partStatus = tracker.statuses.get(at.id)
  const seen = partStatus ? withoutNodePrefix(node, partStatus.text) : undefined
  if (!hasRoomForDetails) return { mark, lines: [seen === undefined ? clocked : `${clocked}: ${seen}`], rows: [] }
  return { mark, lines: [clocked, ...(seen === undefined ? [] : [seen]), `why now: ${because}`], rows: [] }
}

/** Returns the part named by the lane's latest event, or the next unfinished part if that one is done. */
function findCurrentPart(
  parts: Lane['parts'],
  lastPart: PartId | undefined,
  tracker: ProgressTracker,
): { readonly id: PartId; readonly title: string } | undefined {
  if (lastPart === undefined) return undefined
  const all = parts.flatMap(flattenPart)
  const lastIndex = all.findIndex(({ id }) => id === lastPart)
  return all.slice(lastIndex).find(({ id }) => !isDone(id, tracker)) ?? all[lastIndex]
}

const flattenPart = (part: LanePart) => (part.kind === 'during' ? [part.open, ...part.parts, part.close] : [part])

const isDone = (id: PartId, { state, statuses }: ProgressTracker): boolean =>
  state.steps.get(id)?.is === 'finished' || (state.gates.get(id)?.is === 'passed' && !statuses.has(id))

const nameWidth = (lanes: readonly { readonly node: NodeName }[]): number =>
  lanes.reduce((widest, { node }) => Math.max(widest, Math.min(node.length, 24)), 0)
