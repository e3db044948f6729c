// Polls checks until they have been healthy for long enough, or pauses the run.
import { because, inShort, remedyOf } from '../base/errors.ts'
import { withGateId } from '../plan/override.ts'
import { sayTime } from '../plan/say-time.ts'
import type { ActionData, CheckData, Gate, PartId, Verdict } from '../plan/types.ts'
import { type Countdown, startCountdown } from './countdown.ts'
import type { Drive } from './driver.ts'
import type { Stop } from './events.ts'
import { dropWhileWaiting } from './membership.ts'
import { stepBehind } from './plan-parts.ts'
import type { Checker, Ports } from './ports.ts'
import { inPlan, type RunState } from './state.ts'

interface Asking {
  readonly gate: Gate
  readonly countdown: Countdown
  /** The monotonic time (ms) since which the gate has been healthy; undefined if its last answer was not healthy. */
  wellSince?: number | undefined
  lastSaw?: string | undefined
  hasPassed?: boolean
  isOverridden?: true
}

/**
 * Polls in rounds until all gates are steadily healthy at the same time, then returns undefined. A round ends at the
 * first unhealthy gate, and the wait counts against that gate's time limit. Journals each change in what a gate sees.
 */
export async function askGates(drive: Drive, gates: readonly Gate[]): Promise<Stop | undefined> {
  const { clock } = drive.ports
  const all = gates.map((gate): Asking => ({ gate, countdown: startCountdown(gate.patience, clock, drive.stopping) }))
  let [waitingFor] = all
  for (;;) {
    const round = all.filter(({ isOverridden }) => !isOverridden)
    for (const [at, asking] of round.entries()) {
      const stop = await askOnce(drive, asking)
      if (stop) return stop
      if (asking.isOverridden || asking.wellSince !== undefined) continue
      // Later gates are not polled while this one fails, so their healthy time starts over.
      for (const later of round.slice(at)) Object.assign(later, { wellSince: undefined, hasPassed: false })
      waitingFor = asking
      break
    }
    const open = all.filter(({ hasPassed }) => !hasPassed)
    if (open.length === 0) return undefined
    await waitingFor?.countdown.wait(Math.max(...open.map(asking => untilSteady(asking, clock.monotonic()))))
  }
}

const untilSteady = ({ gate, wellSince }: Asking, now: number): number =>
  wellSince === undefined ? Number.POSITIVE_INFINITY : gate.patience.steady * 1000 - (now - wellSince)

async function askOnce(drive: Drive, asking: Asking): Promise<Stop | undefined> {
  const { gate, countdown } = asking
  const part = gate.id
  const verdict = drive.halted(part) ? undefined : await ask(drive, gate, countdown)
  if (!verdict) return drive.halted(part)
  if (verdict.well && asking.hasPassed) return undefined
  drive.tell({ event: 'gate-asked', part, verdict, secondsLeft: countdown.secondsLeft() })

  const now = drive.ports.clock.monotonic()
  if (inPlan(drive.state.gates, part).override) asking.isOverridden = true
  asking.wellSince = verdict.well ? (asking.wellSince ?? now) : undefined
  asking.hasPassed = asking.isOverridden ?? untilSteady(asking, now) <= 0
  if (asking.hasPassed) await drive.record({ event: 'gate-passed', part, verdict })
  if (asking.hasPassed || verdict.well) {
    asking.lastSaw = undefined
    return undefined
  }
  if (verdict.saw !== asking.lastSaw) await drive.record({ event: 'gate-unwell', part, verdict })
  asking.lastSaw = verdict.saw
  const isOver = countdown.isOver()
  // If a node has just been dropped, poll again: the answer may be different without it.
  const hasLeft = await dropWhileWaiting(drive, isOver)
  return isOver && !hasLeft ? (drive.halted(part) ?? unwell(gate, verdict)) : undefined
}

async function ask<C extends CheckData>(
  { ports, state }: { readonly ports: Ports<ActionData, C>; readonly state: RunState },
  { id, check }: Gate<C>,
  patience: Countdown,
): Promise<Verdict | undefined> {
  const kind: C['ask'] = check.ask
  const checker: Checker<C, unknown> = ports.checkers[kind]
  try {
    const answer = await patience.ask(signal => checker(check, ports.world, signal, wasBegun(state, id), state))
    if (answer === undefined) return undefined
    const { saw, remedy } = answer.got
    return { ...answer.got, saw: inShort(saw), ...(remedy && { remedy: withGateId(remedy, id) }) }
  } catch (error) {
    const remedy = remedyOf(error)
    const saw = `the check failed to run: ${because(error)}`
    return { well: false, saw, wanted: 'an answer', ...(remedy && { remedy }) }
  }
}

/** Returns true if the step that follows this gate has been started before. */
function wasBegun({ plan, steps }: RunState, gate: PartId): boolean {
  const step = stepBehind(plan, gate)
  return step !== undefined && inPlan(steps, step).is !== 'not-started'
}

function unwell({ id, title, patience }: Gate<CheckData>, { saw, wanted, remedy }: Verdict): Stop {
  const waited = patience.within === 0 ? '' : ` within ${sayTime(patience.within)}`
  const reason = `the check "${title}" did not pass${waited}: ${saw} (expected: ${wanted})`
  return { part: id, why: 'gate', reason, ...(remedy === undefined ? {} : { remedy }) }
}
