// Derives a run's timeline from its journal: the work on each node, the pauses and the operator's decisions. Pure.
import type { RunEvent, RunStopReason } from '../../engine/events.ts'
import type { PartId } from '../../plan/types.ts'
import { getPartLabels } from './titles.ts'

export type JournaledEvent = RunEvent & { readonly at: string }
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
  readonly where: string
  readonly title: string
  readonly saw: string
  /** The time spent waiting for the check, in seconds. */
  readonly tookSeconds: number
  readonly outcome: 'passed' | 'overridden' | 'not passed'
}

export interface RunTimeline {
  /** The time spans of each node, in order of start. Work that belongs to no node is listed under its stage. */
  readonly tracks: ReadonlyMap<string, readonly Span[]>
  readonly pauses: readonly RunPause[]
  /** The checks that did not pass on the first try. */
  readonly checks: readonly SlowCheck[]
  readonly passedAtOnce: number
}

export function buildRunTimeline(startEvent: Started, events: readonly JournaledEvent[]): RunTimeline {
  const titles = getPartLabels(startEvent.plan)
  const stages = new Map(startEvent.plan.stages.map(({ id, title }) => [id, title]))
  const tracks = new Map<string, Span[]>()
  const pauses: RunPause[] = []
  const checks: SlowCheck[] = []
  const steps = new Map<PartId, number>()
  const gates = new Map<PartId, { readonly startMs: number; readonly saw: string }>()
  let passedAtOnce = 0
  let lastStop: { readonly stop: RunStopReason; readonly timeMs: number } | undefined
  let lastEventAt = Date.parse(startEvent.at)

  const getLabel = (part: PartId) => {
    const { title, stage, lane } = titles.get(part) ?? { title: part, stage: '' }
    return { title, where: lane?.node ?? stages.get(stage) ?? stage }
  }
  const add = (part: PartId, kind: Span['kind'], from: number, to: number) => {
    const { title, where } = getLabel(part)
    tracks.set(where, [...(tracks.get(where) ?? []), { kind, title, from, to }])
  }
  const endStep = (part: PartId, outcome: Span['kind'], endedAt: number) => {
    const startedAt = steps.get(part)
    if (startedAt !== undefined) add(part, outcome, startedAt, endedAt)
    steps.delete(part)
  }
  const endGate = (part: PartId, outcome: SlowCheck['outcome'], endedAt: number, observation?: string) => {
    const openGate = gates.get(part)
    if (openGate) add(part, outcome === 'passed' ? 'waiting' : 'failed', openGate.startMs, endedAt)
    const tookSeconds = (endedAt - (openGate?.startMs ?? endedAt)) / 1000
    checks.push({ ...getLabel(part), saw: observation ?? openGate?.saw ?? '', tookSeconds, outcome })
    gates.delete(part)
  }
  const endGates = (endedAt: number) => {
    for (const part of [...gates.keys()]) endGate(part, 'not passed', endedAt)
  }
  const endPause = (endedAt: number, endedBy: string | undefined) => {
    pauses.push({ from: lastStop?.timeMs ?? lastEventAt, to: endedAt, stop: lastStop?.stop, endedBy })
    lastStop = undefined
  }

  for (const event of events) {
    const timeMs = Date.parse(event.at)
    switch (event.event) {
      case 'step-started':
        steps.set(event.part, timeMs)
        break
      case 'step-finished':
      case 'resolved':
        endStep(event.part, 'working', timeMs)
        break
      case 'step-failed':
        endStep(event.part, 'failed', timeMs)
        break
      case 'gate-unwell':
        gates.set(event.part, { startMs: gates.get(event.part)?.startMs ?? timeMs, saw: event.verdict.saw })
        break
      case 'gate-passed':
        if (!event.verdict.well) endGate(event.part, 'overridden', timeMs, event.verdict.saw)
        else if (gates.has(event.part)) endGate(event.part, 'passed', timeMs, event.verdict.saw)
        else passedAtOnce++
        break
      case 'lane-finished': {
        // Even checks that pass at once must stay healthy for a while, so show that time as waiting.
        const spans = tracks.get(event.node)
        const from = spans?.at(-1)?.to ?? timeMs
        if (from < timeMs) spans?.push({ kind: 'waiting', title: 'Checks', from, to: timeMs })
        break
      }
      case 'lane-stopped':
        if (gates.has(event.stop.part)) endGate(event.stop.part, 'not passed', timeMs)
        break
      case 'run-paused':
      case 'run-failed':
        endGates(timeMs)
        lastStop = { stop: event.stop, timeMs }
        break
      case 'run-resumed':
        endGates(lastEventAt)
        endPause(timeMs, `${event.by.user} on ${event.by.host}`)
        break
      case 'run-abandoned':
        if (lastStop) endPause(timeMs, event.by)
        break
    }
    lastEventAt = timeMs
  }
  for (const part of [...steps.keys()]) endStep(part, 'working', lastEventAt)
  endGates(lastEventAt)
  if (lastStop) endPause(lastEventAt, undefined)
  return { tracks, pauses, checks, passedAtOnce }
}

/** Returns a scale that maps a time to a position from 0 to 1, leaving out the pauses. */
export function createTimeScaleWithoutPauses({ from, to }: Period, pauses: readonly Period[]) {
  const getActiveMs = (time: number): number =>
    time - from - pauses.reduce((sum, pause) => sum + Math.max(0, Math.min(time, pause.to) - pause.from), 0)
  const totalMs = Math.max(1, getActiveMs(to))
  return { seconds: totalMs / 1000, place: (at: number): number => Math.min(1, Math.max(0, getActiveMs(at) / totalMs)) }
}
