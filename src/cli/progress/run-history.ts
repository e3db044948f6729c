// Derives a run's timeline from its journal: the work on each node, the pauses and the operator's decisions. Pure.
import type { JournaledEvent, RunStopReason } from '../../engine/events.ts'
import { getPartLabels } from '../../plan/part-labels.ts'
import type { PartId } from '../../plan/types.ts'

type Started = Extract<JournaledEvent, { event: 'run-started' }>

/** A span of time. Both ends are in milliseconds since the epoch. */
interface Period {
  readonly from: number
  readonly to: number
}

interface Span extends Period {
  readonly kind: 'working' | 'waiting' | 'failed'
  readonly title: string
}

export interface RunPause extends Period {
  /** The reason for the pause, or undefined if the process died without recording one. */
  readonly stop: RunStopReason | undefined
  /** The user who resumed or abandoned the run, or undefined while it is still paused. */
  readonly endedBy: string | undefined
}

interface SlowCheck {
  readonly nodeOrStage: string
  readonly checkTitle: string
  readonly lastObservation: string
  /** The time spent waiting for the check, in seconds. */
  readonly waitSeconds: number
  readonly outcome: 'passed' | 'overridden' | 'not passed'
}

export interface RunTimeline {
  /** The time spans of each node, in order of start. Work that belongs to no node is listed under its stage. */
  readonly spansByTrack: ReadonlyMap<string, readonly Span[]>
  readonly pauses: readonly RunPause[]
  /** The checks that did not pass on the first try. */
  readonly slowChecks: readonly SlowCheck[]
  readonly firstTryPassCount: number
}

export function buildRunTimeline(startEvent: Started, journalEvents: readonly JournaledEvent[]): RunTimeline {
  const partLabels = getPartLabels(startEvent.plan)
  const stageTitleById = new Map(startEvent.plan.stages.map(({ id, title }) => [id, title]))
  const spansByTrack = new Map<string, Span[]>()
  const pauses: RunPause[] = []
  const slowChecks: SlowCheck[] = []
  const startMsByStep = new Map<PartId, number>()
  const openGates = new Map<PartId, { readonly startMs: number; readonly observed: string }>()
  let firstTryPassCount = 0
  let lastStop: { readonly stopReason: RunStopReason; readonly timeMs: number } | undefined
  let lastEventMs = Date.parse(startEvent.at)

  const getLabel = (partId: PartId) => {
    const { title, stage: stageId, lane } = partLabels.get(partId) ?? { title: partId, stage: '' }
    return { checkTitle: title, nodeOrStage: lane?.node ?? stageTitleById.get(stageId) ?? stageId }
  }
  const addSpan = (partId: PartId, kind: Span['kind'], from: number, to: number) => {
    const { checkTitle: partTitle, nodeOrStage } = getLabel(partId)
    spansByTrack.set(nodeOrStage, [...(spansByTrack.get(nodeOrStage) ?? []), { kind, title: partTitle, from, to }])
  }
  const endStep = (partId: PartId, spanKind: Span['kind'], stepEndMs: number) => {
    const stepStartMs = startMsByStep.get(partId)
    if (stepStartMs !== undefined) addSpan(partId, spanKind, stepStartMs, stepEndMs)
    startMsByStep.delete(partId)
  }
  const endGate = (partId: PartId, outcome: SlowCheck['outcome'], gateEndMs: number, lastSeenText?: string) => {
    const gateWait = openGates.get(partId)
    if (gateWait) addSpan(partId, outcome === 'passed' ? 'waiting' : 'failed', gateWait.startMs, gateEndMs)
    const waitSeconds = (gateEndMs - (gateWait?.startMs ?? gateEndMs)) / 1000
    slowChecks.push({
      ...getLabel(partId),
      lastObservation: lastSeenText ?? gateWait?.observed ?? '',
      waitSeconds,
      outcome,
    })
    openGates.delete(partId)
  }
  const endOpenGates = (gateEndMs: number) => {
    for (const partId of [...openGates.keys()]) endGate(partId, 'not passed', gateEndMs)
  }
  const endPause = (pauseEndMs: number, byWhom: string | undefined) => {
    pauses.push({ from: lastStop?.timeMs ?? lastEventMs, to: pauseEndMs, stop: lastStop?.stopReason, endedBy: byWhom })
    lastStop = undefined
  }

  for (const event of journalEvents) {
    const eventMs = Date.parse(event.at)
    switch (event.event) {
      case 'step-started':
        startMsByStep.set(event.part, eventMs)
        break
      case 'step-finished':
      case 'resolved':
        endStep(event.part, 'working', eventMs)
        break
      case 'step-failed':
        endStep(event.part, 'failed', eventMs)
        break
      case 'gate-unwell':
        openGates.set(event.part, {
          startMs: openGates.get(event.part)?.startMs ?? eventMs,
          observed: event.verdict.observed,
        })
        break
      case 'gate-passed':
        if (!event.verdict.passed) endGate(event.part, 'overridden', eventMs, event.verdict.observed)
        else if (openGates.has(event.part)) endGate(event.part, 'passed', eventMs, event.verdict.observed)
        else firstTryPassCount++
        break
      case 'lane-finished': {
        // Even checks that pass at once must stay healthy for a while, so show that time as waiting.
        const nodeSpans = spansByTrack.get(event.node)
        const waitStartMs = nodeSpans?.at(-1)?.to ?? eventMs
        if (waitStartMs < eventMs) nodeSpans?.push({ kind: 'waiting', title: 'Checks', from: waitStartMs, to: eventMs })
        break
      }
      case 'lane-stopped':
        if (openGates.has(event.stop.part)) endGate(event.stop.part, 'not passed', eventMs)
        break
      case 'run-paused':
      case 'run-failed':
        endOpenGates(eventMs)
        lastStop = { stopReason: event.stop, timeMs: eventMs }
        break
      case 'run-resumed':
        endOpenGates(lastEventMs)
        endPause(eventMs, `${event.by.user} on ${event.by.host}`)
        break
      case 'run-abandoned':
        if (lastStop) endPause(eventMs, event.by)
        break
    }
    lastEventMs = eventMs
  }
  for (const partId of [...startMsByStep.keys()]) endStep(partId, 'working', lastEventMs)
  endOpenGates(lastEventMs)
  if (lastStop) endPause(lastEventMs, undefined)
  return { spansByTrack, pauses, slowChecks, firstTryPassCount }
}

/** Returns a scale that maps a time to a position from 0 to 1, leaving out the pauses. */
export function createTimeScaleWithoutPauses({ from, to }: Period, pauses: readonly Period[]) {
  const getActiveMs = (epochMs: number): number =>
    epochMs - from - pauses.reduce((sum, pause) => sum + Math.max(0, Math.min(epochMs, pause.to) - pause.from), 0)
  const totalMs = Math.max(1, getActiveMs(to))
  return { seconds: totalMs / 1000, place: (at: number): number => Math.min(1, Math.max(0, getActiveMs(at) / totalMs)) }
}
