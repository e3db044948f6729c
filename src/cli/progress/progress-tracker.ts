// Tracks a run's events to provide the state that its screen shows.

import type { TimestampedRunEvent } from '../../engine/events.ts'
import { describeFinding } from '../../engine/gate.ts'
import { createInitialRunState, createRunStateTracker, type RunState } from '../../engine/state.ts'
import type { NodeName, PartId } from '../../plan/types.ts'
import { createTimeLeftEstimator, type TimeLeftEstimator } from './time-left.ts'
import { getPartLabels, type PlanPartLabel } from './titles.ts'
import { findWarning, formatWarning } from './warnings.ts'

/** The latest status text of a part. */
interface PartStatus {
  readonly text: string
  /** The time of the report, in milliseconds since the epoch. */
  readonly timeMs: number
  /** The seconds that remained until the gate's timeout at the time of the report. */
  readonly secondsLeft?: number
}

export interface ProgressTracker {
  readonly state: RunState
  readonly titles: ReadonlyMap<PartId, PlanPartLabel>
  /** The start of the run, in milliseconds since the epoch. */
  readonly begunAt: number
  readonly startTimes: ReadonlyMap<PartId, number>
  /** The latest status of each running part and each waiting `rolling`. */
  readonly statuses: ReadonlyMap<PartId, PartStatus>
  /** The step or gate that each active node last reported on, by the id of the `rolling` part and by node. */
  readonly partByNode: ReadonlyMap<PartId, ReadonlyMap<NodeName, PartId>>
  readonly timeLeft: TimeLeftEstimator
  /** The message to show once the operator has asked the run to stop. */
  readonly stopMessage: string | undefined
  /** Each warning once, since a check may be asked several times. */
  readonly warnings: readonly string[]
  /** The time spent in each stage, without pauses. */
  readonly stageMs: ReadonlyMap<string, number>
  handleEvent(event: TimestampedRunEvent): void
}

export function createProgressTracker(first: Extract<TimestampedRunEvent, { event: 'run-started' }>): ProgressTracker {
  const { state, applyEvent } = createRunStateTracker(createInitialRunState(first))
  const titles = getPartLabels(first.plan)
  const startTimes = new Map<PartId, number>()
  const statuses = new Map<PartId, PartStatus>()
  const partByNode = new Map<PartId, Map<NodeName, PartId>>([...state.rollings.keys()].map(id => [id, new Map()]))
  const estimator = createTimeLeftEstimator()
  estimator.handleEvent(first)
  const warnings: string[] = []
  const stageMs = new Map<string, number>()
  let lastEventMs = Date.parse(first.at)
  let stoppingText: string | undefined

  const noteCurrentPart = (partId: PartId): void => {
    const lane = titles.get(partId)?.lane
    if (lane) partByNode.get(lane.rolling)?.set(lane.node, partId)
  }
  const noteWarning = (event: TimestampedRunEvent): void => {
    const text = findWarning(event)
    const warningLine = text && formatWarning(text, 'part' in event ? titles.get(event.part)?.lane?.node : undefined)
    if (warningLine && !warnings.includes(warningLine)) warnings.push(warningLine)
  }
  const endPart = (partId: PartId): void => {
    noteCurrentPart(partId)
    startTimes.delete(partId)
    statuses.delete(partId)
  }

  return {
    state,
    titles,
    begunAt: Date.parse(first.at),
    startTimes,
    statuses,
    partByNode,
    timeLeft: estimator,
    warnings,
    stageMs,
    get stopMessage() {
      return stoppingText
    },
    handleEvent(event) {
      const eventMs = Date.parse(event.at)
      estimator.handleEvent(event)
      noteWarning(event)
      const stageId = titles.get('part' in event ? event.part : 'rolling' in event ? event.rolling : '')?.stage
      // An operator's decision comes after a pause.
      if (stageId && !('by' in event)) stageMs.set(stageId, (stageMs.get(stageId) ?? 0) + eventMs - lastEventMs)
      lastEventMs = eventMs
      switch (event.event) {
        case 'said':
          noteCurrentPart(event.part)
          statuses.set(event.part, { text: event.text, timeMs: eventMs })
          return
        case 'gate-asked': {
          noteCurrentPart(event.part)
          const { well, saw } = event.verdict
          const text = well ? `healthy so far: ${saw}` : `waiting: ${describeFinding(event.verdict)}`
          statuses.set(event.part, { text, timeMs: eventMs, secondsLeft: event.secondsLeft })
          return
        }
        case 'waiting':
          statuses.set(event.part, { text: event.text, timeMs: eventMs })
          return
        case 'stopping':
          stoppingText = event.text
          return
        case 'run-resumed':
          stoppingText = undefined
          statuses.clear()
          warnings.length = 0
          break
        case 'step-started':
          noteCurrentPart(event.part)
          startTimes.set(event.part, eventMs)
          break
        case 'step-finished':
        case 'step-failed':
        case 'gate-passed':
        case 'brought-back':
        case 'resolved':
          endPart(event.part)
          break
        case 'lane-started':
        case 'soaked':
          statuses.delete(event.rolling)
          break
        case 'lane-finished':
        case 'lane-stopped':
          partByNode.get(event.rolling)?.delete(event.node)
          break
      }
      applyEvent(event)
    },
  }
}
