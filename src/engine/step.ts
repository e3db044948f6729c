// Runs one step: checks whether it is already done, journals its start, and performs it.
import { because, remedyOf } from '../base/errors.ts'
import type { ActionData, PartId, Step } from '../plan/types.ts'
import { pause, unlessAborted } from './countdown.ts'
import { contextOf, type Drive } from './driver.ts'
import { InDoubt, LockLost, StillRunning } from './errors.ts'
import type { Stop } from './events.ts'
import { askGates } from './gate.ts'
import { runUntilStop } from './keep-going.ts'
import { gatesBefore } from './plan-parts.ts'
import type { Look, Performer, Ports, StepContext } from './ports.ts'
import { inPlan } from './state.ts'

/** The time that an action handler gets to stop following a step after an abort. */
const abortTimeoutMs = 10_000

/**
 * Returns `undefined` if the step is done. Between the last check of the lock and `perform` nothing
 * is awaited, so that nothing can change meanwhile.
 */
export async function runStep(drive: Drive, step: Step): Promise<Stop | undefined> {
  const { id: part } = step
  const before = drive.halted(part)
  if (before) return before

  const found = await lookAt(drive, step, drive.stopping)
  if (!found) return drive.halted(part)
  if ('failed' in found) {
    const reason = `${step.title}: can't tell whether it was done already: ${because(found.failed)}`
    const remedy = remedyOf(found.failed)
    return { part, why: 'step', reason, ...(remedy && { remedy }) }
  }

  if (found.look === 'absent' && drive.underWay.delete(part)) {
    // The resume assumed that this step was running and skipped its gates, so check them now.
    const gates = gatesBefore(drive.state.plan, part)
    return (await runUntilStop(drive, gates, gate => askGates(drive, [gate]))) ?? runStep(drive, step)
  }

  const { is } = inPlan(drive.state.steps, part)
  const started = is === 'started' ? [] : [{ event: 'step-started', part } as const]
  if (found.look === 'in-place') {
    await drive.record(...started, { event: 'step-finished', part, found: 'in-place', evidence: 'was done already' })
    return undefined
  }
  if (typeof found.look === 'object' && is !== 'resolved-not-done') return inDoubt(part, found.look.unclear, found.look)

  const refusal = found.look === 'under-way' ? undefined : await drive.admit?.(part)
  if (refusal) return refusal

  if (started.length > 0) await drive.record(...started)
  try {
    await unlessAborted(drive.ports.hold.assertHeld(), drive.stopping)
  } catch (error) {
    if (error instanceof LockLost) return { part, why: 'claim-lost', reason: because(error) }
    return { part, why: 'claim-lost', reason: `can't confirm the lock on the cluster: ${because(error)}` }
  }
  return drive.halted(part) ?? (await performIt(drive, step))
}

/** Checks whether the step is already done. Returns `undefined` if the signal was aborted in the meantime. */
export async function lookAt(
  drive: Drive,
  { id, action }: Step,
  signal: AbortSignal,
): Promise<{ look: Look } | { failed: unknown } | undefined> {
  try {
    const looking = performerOf(drive, action).look(action, drive.ports.world, contextOf(drive, id, signal))
    const answer = await unlessAborted(looking, signal)
    return answer && { look: answer.got }
  } catch (error) {
    return { failed: error }
  }
}

async function performIt(drive: Drive, { id: part, title, action }: Step): Promise<Stop | undefined> {
  drive.performing.add(part)
  try {
    const context = contextOf(drive, part, drive.leaving)
    const evidence = await followed(drive, perform(drive, action, context))
    if (!evidence) return drive.halted(part)
    await drive.record({ event: 'step-finished', part, found: 'absent', evidence: evidence.got })
    return undefined
  } catch (error) {
    const halted = drive.halted(part)
    if (halted && drive.leaving.aborted) return halted // a resume will probe the step again
    if (error instanceof StillRunning) return { part, why: 'step', reason: error.message, stillRuns: error.advice }
    if (error instanceof InDoubt) return inDoubt(part, error.message, error)
    await drive.record({ event: 'step-failed', part, error: because(error) })
    const remedy = remedyOf(error)
    return { part, why: 'step', reason: `${title} failed: ${because(error)}`, ...(remedy && { remedy }) }
  } finally {
    drive.performing.delete(part)
  }
}

export function perform(drive: Drive, action: ActionData, context: StepContext): Promise<string> {
  const performing = performerOf(drive, action).perform(action, drive.ports.world, context)
  return performing.finally(() => drive.ports.stepEnded())
}

/**
 * If the operator detaches or the lock is lost, the handler gets some time to stop. After that it is abandoned, and
 * this returns `undefined`.
 */
async function followed<T>({ leaving, ports }: Drive, performing: Promise<T>): Promise<{ got: T } | undefined> {
  const ended = await unlessAborted(performing, leaving)
  if (ended) return ended
  const enough = new AbortController()
  pause(ports.clock, abortTimeoutMs, enough.signal).then(() => enough.abort())
  try {
    return await unlessAborted(performing, enough.signal)
  } finally {
    enough.abort()
  }
}

function performerOf<A extends ActionData>({ ports }: { readonly ports: Ports<A> }, action: A): Performer<A, unknown> {
  const kind: A['do'] = action.do
  return ports.performers[kind]
}

function inDoubt(
  part: PartId,
  reason: string,
  { canRepair, stillRuns }: Partial<Pick<InDoubt, 'canRepair' | 'stillRuns'>>,
): Stop {
  // Don't suggest `run resolve`: it can't help while that step is still running.
  if (stillRuns) return { part, why: 'in-doubt', reason, stillRuns }
  const answers = canRepair ? 'repair' : 'done|not-done'
  return {
    part,
    why: 'in-doubt',
    reason,
    remedy: `dcosctl run resolve ${part} --as ${answers} --reason …`,
    ...(canRepair && { canRepair }),
  }
}
