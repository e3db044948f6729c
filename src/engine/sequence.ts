// Runs parts one after the other. A service that a `during` stops is always started again.
import { errorMessage } from '../base/errors.ts'
import type { DuringBlock, Gate, LanePart, PlanPart } from '../plan/types.ts'
import { createStepContext, type RunDriver } from './driver.ts'
import type { RunStopReason } from './events.ts'
import { waitForGates } from './gate.ts'
import { runPartsUntilOneStops } from './keep-going.ts'
import { runOptionalStep } from './optional-step.ts'
import type { StepContext } from './ports.ts'
import { listRemainingParts } from './resume-point.ts'
import { getPartOrThrow } from './state.ts'
import { performAction, probeWhetherStepIsDone, runStep } from './step.ts'

export async function runPartsInOrder(
  drive: RunDriver,
  parts: readonly LanePart[],
): Promise<RunStopReason | undefined> {
  return await runPartsUntilOneStops(drive, groupGatesThatMustStayHealthy(listRemainingParts(parts, drive)), part =>
    runPart(drive, part),
  )
}

interface GateGroup {
  readonly kind: 'gates'
  readonly gates: Gate[]
}

/** Groups consecutive gates that must stay healthy for a while, so that their waits overlap. */
export function groupGatesThatMustStayHealthy<P extends PlanPart>(parts: readonly P[]): readonly (P | GateGroup)[] {
  const grouped: (P | GateGroup)[] = []
  for (const part of parts) {
    const last = grouped.at(-1)
    if (part.kind !== 'gate' || part.patience.steady === 0) grouped.push(part)
    else if (last?.kind === 'gates') last.gates.push(part)
    else grouped.push({ kind: 'gates', gates: [part] })
  }
  return grouped
}

export function runPart(drive: RunDriver, part: LanePart | GateGroup): Promise<RunStopReason | undefined> {
  switch (part.kind) {
    case 'step':
      return part.optional ? runOptionalStep(drive, part) : runStep(drive, part)
    case 'gate':
      return waitForGates(drive, [part])
    case 'gates':
      return waitForGates(drive, part.gates)
    case 'during':
      return runDuring(drive, part)
  }
}

/**
 * Runs a `during` block. Once it has stopped something, its cleanup step always runs, even after an error, a lost lock
 * or an unwritable journal.
 */
async function runDuring(drive: RunDriver, during: DuringBlock): Promise<RunStopReason | undefined> {
  let stop: RunStopReason | undefined
  try {
    stop = (await runPartsInOrder(drive, [during.open])) ?? (await runPartsInOrder(drive, during.parts))
  } catch (error) {
    await runPendingDuringCleanup(drive, during)
    throw error
  }
  if (!stop) return runAndRecordClose(drive, during, 'in its turn')
  const leftDown = await runPendingDuringCleanup(drive, during)
  return leftDown ? { ...leftDown, reason: `${leftDown.reason}. Before that: ${stop.reason}` } : stop
}

/**
 * Runs the cleanup step of a `during` block early, if the block has left something stopped. Returns a reason to stop if
 * that fails.
 */
export async function runPendingDuringCleanup(
  drive: RunDriver,
  during: DuringBlock,
): Promise<RunStopReason | undefined> {
  if (getPartOrThrow(drive.state.durings, during.id) !== 'open') return undefined
  return runAndRecordClose(drive, during, 'before its turn')
}

async function runAndRecordClose(
  drive: RunDriver,
  during: DuringBlock,
  when: 'in its turn' | 'before its turn',
): Promise<RunStopReason | undefined> {
  const { id: part, title } = during.close
  if (getPartOrThrow(drive.state.steps, part).is !== 'started') await drive.tryToRecord({ event: 'step-started', part })
  let evidence: string
  try {
    evidence = await performClose(drive, during)
  } catch (error) {
    const reason = `${title} failed, so it may still be stopped: ${errorMessage(error)}`
    if (!(await drive.tryToRecord({ event: 'step-failed', part, error: errorMessage(error) })))
      drive.emit({ event: 'said', part, text: reason })
    return { part, why: 'step', reason }
  }
  const written = await drive.tryToRecord(
    when === 'in its turn'
      ? { event: 'step-finished', part, found: 'absent', evidence }
      : { event: 'brought-back', part: during.id, evidence },
  )
  if (!written) drive.emit({ event: 'said', part, text: `${title}: ${evidence}; the journal could not be written` })
  return undefined
}

/**
 * Performs the cleanup step of a `during` block. Checks first whether it is already done only if all inner steps have
 * ended, since a running one could undo that a moment later.
 */
async function performClose(drive: RunDriver, { open, parts, close }: DuringBlock): Promise<string> {
  const begun = [open, ...parts].flatMap(({ kind, id }) => {
    const { is, attempt } = kind === 'step' ? getPartOrThrow(drive.state.steps, id) : { is: 'not-started', attempt: 0 }
    return is === 'not-started' ? [] : [{ part: id, attempt }]
  })
  const { signal } = new AbortController() // This signal is never aborted, because the cleanup step must always complete.
  const stepContext: StepContext = {
    ...createStepContext(drive, close.id, signal),
    mustEndFirst: begun,
  }
  if (begun.every(({ part }) => getPartOrThrow(drive.state.steps, part).is === 'finished')) {
    const found = await probeWhetherStepIsDone(drive, close, signal)
    if (found && 'look' in found && found.look === 'in-place') return 'was in place'
  }
  drive.performing.add(close.id)
  try {
    return await performAction(drive, close.action, stepContext)
  } finally {
    drive.performing.delete(close.id)
  }
}
