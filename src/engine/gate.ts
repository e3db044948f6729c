// Asks a check until it has been healthy for long enough, or pauses the run.
import { because, inShort, remedyOf } from '../base/errors.ts'
import { sayTime } from '../plan/say-time.ts'
import type { ActionData, CheckData, Gate, PartId, Verdict } from '../plan/types.ts'
import { type Countdown, startCountdown } from './countdown.ts'
import type { Drive } from './driver.ts'
import type { Stop } from './events.ts'
import { stepBehind } from './plan-parts.ts'
import type { Checker, Ports } from './ports.ts'
import { inPlan, type RunState } from './state.ts'

/** Returns `undefined` if it passed. Journals what it sees when that changes. */
export async function askGate(drive: Drive, gate: Gate): Promise<Stop | undefined> {
  const { clock } = drive.ports
  const { id: part, patience } = gate
  const waiting = startCountdown(patience, clock, drive.stopping)
  let wellSince: number | undefined
  let lastSaid: string | undefined

  for (;;) {
    const before = drive.halted(part)
    if (before) return before
    const verdict = await ask(drive, gate, waiting)
    if (!verdict) return drive.halted(part)
    drive.tell({ event: 'gate-asked', part, verdict, secondsLeft: waiting.secondsLeft() })

    if (inPlan(drive.state.gates, part).override) {
      await drive.record({ event: 'gate-passed', part, verdict })
      return undefined
    }
    if (verdict.well) {
      wellSince ??= clock.monotonic()
      lastSaid = undefined
      if (clock.monotonic() - wellSince >= patience.steady * 1000) {
        await drive.record({ event: 'gate-passed', part, verdict })
        return undefined
      }
    } else {
      wellSince = undefined
      if (verdict.saw !== lastSaid) await drive.record({ event: 'gate-unwell', part, verdict })
      lastSaid = verdict.saw
      if (waiting.isOver()) return unwell(gate, verdict)
    }
    await waiting.wait()
  }
}

async function ask<C extends CheckData>(
  { ports, state }: { readonly ports: Ports<ActionData, C>; readonly state: RunState },
  { id, check }: Gate<C>,
  patience: Countdown,
): Promise<Verdict | undefined> {
  const kind: C['ask'] = check.ask
  const checker: Checker<C, unknown> = ports.checkers[kind]
  try {
    const answer = await patience.ask(signal => checker(check, ports.world, signal, wasBegun(state, id)))
    if (answer === undefined) return undefined
    const { saw, remedy } = answer.got
    return { ...answer.got, saw: inShort(saw), ...(remedy && { remedy: remedy.replace('GATE', id) }) }
  } catch (error) {
    const remedy = remedyOf(error)
    const saw = `the check failed to run: ${because(error)}`
    return { well: false, saw, wanted: 'an answer', ...(remedy && { remedy }) }
  }
}

/** Whether the step behind this gate was begun before. */
function wasBegun({ plan, steps }: RunState, gate: PartId): boolean {
  const step = stepBehind(plan, gate)
  return step !== undefined && inPlan(steps, step).is !== 'not-started'
}

function unwell({ id, title, patience }: Gate<CheckData>, { saw, wanted, remedy }: Verdict): Stop {
  const waited = patience.within === 0 ? '' : ` within ${sayTime(patience.within)}`
  const reason = `the check "${title}" did not pass${waited}: ${saw} (expected: ${wanted})`
  return { part: id, why: 'gate', reason, ...(remedy === undefined ? {} : { remedy }) }
}
