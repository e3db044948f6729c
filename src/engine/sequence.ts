// Runs parts one after the other. A service that a `during` stops is always started again.
import { because } from '../base/errors.ts'
import type { During, Gate, LanePart, Part } from '../plan/types.ts'
import { contextOf, type Drive } from './driver.ts'
import type { Stop } from './events.ts'
import { askGates } from './gate.ts'
import { runUntilStop } from './keep-going.ts'
import { runOptionalStep } from './optional-step.ts'
import type { StepContext } from './ports.ts'
import { partsLeft } from './resume-point.ts'
import { inPlan } from './state.ts'
import { lookAt, perform, runStep } from './step.ts'

export async function runInOrder(drive: Drive, parts: readonly LanePart[]): Promise<Stop | undefined> {
  return await runUntilStop(drive, withGatesTogether(partsLeft(parts, drive)), part => runPart(drive, part))
}

interface Gates {
  readonly kind: 'gates'
  readonly gates: Gate[]
}

/** Groups consecutive gates that must stay healthy for a while, so that their waits overlap. */
export function withGatesTogether<P extends Part>(parts: readonly P[]): readonly (P | Gates)[] {
  const grouped: (P | Gates)[] = []
  for (const part of parts) {
    const last = grouped.at(-1)
    if (part.kind !== 'gate' || part.patience.steady === 0) grouped.push(part)
    else if (last?.kind === 'gates') last.gates.push(part)
    else grouped.push({ kind: 'gates', gates: [part] })
  }
  return grouped
}

export function runPart(drive: Drive, part: LanePart | Gates): Promise<Stop | undefined> {
  switch (part.kind) {
    case 'step':
      return part.optional ? runOptionalStep(drive, part) : runStep(drive, part)
    case 'gate':
      return askGates(drive, [part])
    case 'gates':
      return askGates(drive, part.gates)
    case 'during':
      return doDuring(drive, part)
  }
}

/**
 * Once something was stopped, the `close` step always runs, even after an error, a lost lock or an unwritable journal.
 */
async function doDuring(drive: Drive, during: During): Promise<Stop | undefined> {
  let stop: Stop | undefined
  try {
    stop = (await runInOrder(drive, [during.open])) ?? (await runInOrder(drive, during.parts))
  } catch (error) {
    await closeIfOpen(drive, during)
    throw error
  }
  if (!stop) return carryOut(drive, during, 'in its turn')
  const leftDown = await closeIfOpen(drive, during)
  return leftDown ? { ...leftDown, reason: `${leftDown.reason}. Before that: ${stop.reason}` } : stop
}

/** Runs the `close` step early if the `during` is open. Returns a stop if that fails. */
export async function closeIfOpen(drive: Drive, during: During): Promise<Stop | undefined> {
  if (inPlan(drive.state.durings, during.id) !== 'open') return undefined
  return carryOut(drive, during, 'before its turn')
}

async function carryOut(
  drive: Drive,
  during: During,
  when: 'in its turn' | 'before its turn',
): Promise<Stop | undefined> {
  const { id: part, title } = during.close
  if (inPlan(drive.state.steps, part).is !== 'started') await drive.tryToRecord({ event: 'step-started', part })
  let evidence: string
  try {
    evidence = await close(drive, during)
  } catch (error) {
    const reason = `${title} failed, so it may still be stopped: ${because(error)}`
    if (!(await drive.tryToRecord({ event: 'step-failed', part, error: because(error) })))
      drive.tell({ event: 'said', part, text: reason })
    return { part, why: 'step', reason }
  }
  const written = await drive.tryToRecord(
    when === 'in its turn'
      ? { event: 'step-finished', part, found: 'absent', evidence }
      : { event: 'brought-back', part: during.id, evidence },
  )
  if (!written) drive.tell({ event: 'said', part, text: `${title}: ${evidence}; the journal could not be written` })
  return undefined
}

/**
 * Probes first only if all inner steps have ended, since a running one could undo an "in place" result a moment later.
 * Otherwise performs the `close` step, which is the safe choice.
 */
async function close(drive: Drive, { open, parts, close }: During): Promise<string> {
  const begun = [open, ...parts].flatMap(({ kind, id }) => {
    const { is, attempt } = kind === 'step' ? inPlan(drive.state.steps, id) : { is: 'not-started', attempt: 0 }
    return is === 'not-started' ? [] : [{ part: id, attempt }]
  })
  const { signal } = new AbortController() // never aborted, because the `close` step must always complete
  const context: StepContext = {
    ...contextOf(drive, close.id, signal),
    mustEndFirst: begun,
  }
  if (begun.every(({ part }) => inPlan(drive.state.steps, part).is === 'finished')) {
    const found = await lookAt(drive, close, signal)
    if (found && 'look' in found && found.look === 'in-place') return 'was in place'
  }
  drive.performing.add(close.id)
  try {
    return await perform(drive, close.action, context)
  } finally {
    drive.performing.delete(close.id)
  }
}
