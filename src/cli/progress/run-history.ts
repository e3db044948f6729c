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
  readonly is: 'working' | 'waiting' | 'failed'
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
  readonly ending: 'passed' | 'overridden' | 'not passed'
}

export interface RunTimeline {
  /** The time spans of each node, in order of start. Work that belongs to no node is listed under its stage. */
  readonly tracks: ReadonlyMap<string, readonly Span[]>
  readonly pauses: readonly RunPause[]
  /** The checks that did not pass on the first try. */
  readonly checks: readonly SlowCheck[]
  readonly passedAtOnce: number
}

export function buildRunTimeline(first: Started, events: readonly JournaledEvent[]): RunTimeline {
  const titles = getPartLabels(first.plan)
  const stages = new Map(first.plan.stages.map(({ id, title }) => [id, title]))
  const tracks = new Map<string, Span[]>()
  const pauses: RunPause[] = []
  const checks: SlowCheck[] = []
  const steps = new Map<PartId, number>()
  const gates = new Map<PartId, { readonly since: number; readonly saw: string }>()
  let passedAtOnce = 0
  let stopped: { readonly stop: RunStopReason; readonly at: number } | undefined
  let before = Date.parse(first.at)

  const named = (part: PartId) => {
    const { title, stage, lane } = titles.get(part) ?? { title: part, stage: '' }
    return { title, where: lane?.node ?? stages.get(stage) ?? stage }
  }
  const add = (part: PartId, is: Span['is'], from: number, to: number) => {
    const { title, where } = named(part)
    tracks.set(where, [...(tracks.get(where) ?? []), { is, title, from, to }])
  }
  const endStep = (part: PartId, is: Span['is'], at: number) => {
    const since = steps.get(part)
    if (since !== undefined) add(part, is, since, at)
    steps.delete(part)
  }
  const endGate = (part: PartId, ending: SlowCheck['ending'], at: number, saw?: string) => {
    const asked = gates.get(part)
    if (asked) add(part, ending === 'passed' ? 'waiting' : 'failed', asked.since, at)
    const tookSeconds = (at - (asked?.since ?? at)) / 1000
    checks.push({ ...named(part), saw: saw ?? asked?.saw ?? '', tookSeconds, ending })
    gates.delete(part)
  }
  const endGates = (at: number) => {
    for (const part of [...gates.keys()]) endGate(part, 'not passed', at)
  }
  const endPause = (at: number, endedBy: string | undefined) => {
    pauses.push({ from: stopped?.at ?? before, to: at, stop: stopped?.stop, endedBy })
    stopped = undefined
  }

  for (const event of events) {
    const at = Date.parse(event.at)
    switch (event.event) {
      case 'step-started':
        steps.set(event.part, at)
        break
      case 'step-finished':
      case 'resolved':
        endStep(event.part, 'working', at)
        break
      case 'step-failed':
        endStep(event.part, 'failed', at)
        break
      case 'gate-unwell':
        gates.set(event.part, { since: gates.get(event.part)?.since ?? at, saw: event.verdict.saw })
        break
      case 'gate-passed':
        if (!event.verdict.well) endGate(event.part, 'overridden', at, event.verdict.saw)
        else if (gates.has(event.part)) endGate(event.part, 'passed', at, event.verdict.saw)
        else passedAtOnce++
        break
      case 'lane-finished': {
        // Even checks that pass at once must stay healthy for a while, so show that time as waiting.
        const spans = tracks.get(event.node)
        const from = spans?.at(-1)?.to ?? at
        if (from < at) spans?.push({ is: 'waiting', title: 'Checks', from, to: at })
        break
      }
      case 'lane-stopped':
        if (gates.has(event.stop.part)) endGate(event.stop.part, 'not passed', at)
        break
      case 'run-paused':
      case 'run-failed':
        endGates(at)
        stopped = { stop: event.stop, at }
        break
      case 'run-resumed':
        endGates(before)
        endPause(at, `${event.by.user} on ${event.by.host}`)
        break
      case 'run-abandoned':
        if (stopped) endPause(at, event.by)
        break
    }
    before = at
  }
  for (const part of [...steps.keys()]) endStep(part, 'working', before)
  endGates(before)
  if (stopped) endPause(before, undefined)
  return { tracks, pauses, checks, passedAtOnce }
}

/** Returns a scale that maps a time to a position from 0 to 1, leaving out the pauses. */
export function createTimeScaleWithoutPauses({ from, to }: Period, pauses: readonly Period[]) {
  const worked = (at: number): number =>
    at - from - pauses.reduce((sum, pause) => sum + Math.max(0, Math.min(at, pause.to) - pause.from), 0)
  const whole = Math.max(1, worked(to))
  return { seconds: whole / 1000, place: (at: number): number => Math.min(1, Math.max(0, worked(at) / whole)) }
}
