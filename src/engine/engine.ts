// Runs a plan from its start, resumes it, or abandons it.
import { because } from '../base/errors.ts'
import type { During, Plan, Step } from '../plan/types.ts'
import { type Drive, startDriving } from './driver.ts'
import { Refused } from './errors.ts'
import type { NodeBehind, RunOutcome, Stop } from './events.ts'
import { isHalt, runUntilStop } from './keep-going.ts'
import { dropGoneNodes } from './membership.ts'
import { ambiguousIds, visitPlan } from './plan-parts.ts'
import type { Ports } from './ports.ts'
import { firstStage, partsLeft } from './resume-point.ts'
import { runRolling } from './rolling.ts'
import { closeIfOpen, runPart, withGatesTogether } from './sequence.ts'
import { initialState, inPlan, type RunState } from './state.ts'
import { lookAt } from './step.ts'

/**
 * Runs a plan from its start. `run-started` is on disk before anything else happens. Throws `RunRefusedError` for a
 * plan that it can't run. Throws `JournalWriteError` only after restarting the services that the run had stopped.
 */
export async function execute(plan: Plan, run: string, ports: Ports): Promise<RunOutcome> {
  refuseUnknown(plan, ports)
  const started = { event: 'run-started', run, plan, by: driver(ports) } as const
  const drive = startDriving(initialState(started), ports)
  await drive.record(started)
  return listeningForStops(drive, () => goThrough(drive))
}

/**
 * Continues a run: restarts the services that it had stopped, finds the steps that are still running, then does the
 * rest.
 */
export async function resume(state: RunState, ports: Ports): Promise<RunOutcome> {
  refuseToContinue(state, ports)
  const drive = startDriving(state, ports)
  await drive.tryToRecord({ event: 'run-resumed', by: driver(ports) })
  return listeningForStops(drive, async () => {
    const leftDown = await closeAllOpen(drive)
    if (leftDown) return end(drive, leftDown)
    await dropGoneNodes(drive)
    await findUnderWay(drive)
    return goThrough(drive)
  })
}

/**
 * Restarts the services that the run had stopped, and ends the run for good. If a restart fails, the run stays paused.
 * Steps that are still running on nodes finish on their own.
 */
export async function abandon(state: RunState, ports: Ports, by: string, reason: string): Promise<RunOutcome> {
  refuseToContinue(state, ports)
  const drive = startDriving(state, ports)
  const leftDown = await closeAllOpen(drive)
  if (leftDown) return end(drive, leftDown)
  await drive.record({ event: 'run-abandoned', by, reason })
  return { run: 'abandoned' }
}

function driver({ by, hold }: Ports) {
  return { ...by, token: hold.token }
}

async function goThrough(drive: Drive): Promise<RunOutcome> {
  const { plan } = drive.state
  const stop = await runUntilStop(drive, plan.stages.slice(firstStage(plan, drive)), stage =>
    runUntilStop(drive, withGatesTogether(partsLeft(stage.parts, drive)), part =>
      part.kind === 'rolling' ? runRolling(drive, part) : runPart(drive, part),
    ),
  )
  if (stop) return end(drive, stop)
  return finish(drive)
}

/** Finishes the run, after asking the cluster about nodes that have joined since the plan was made. */
async function finish(drive: Drive): Promise<RunOutcome> {
  const { ports, state } = drive
  let behind: readonly NodeBehind[]
  try {
    behind = (await ports.membership?.findBehind(state.plan, ports.world)) ?? []
  } catch (error) {
    const part = state.plan.stages.at(-1)?.id ?? ''
    return end(drive, { part, why: 'gate', reason: `can't tell whether nodes have joined: ${because(error)}` })
  }
  await drive.record({ event: 'run-finished', ...(behind.length > 0 && { behind }) })
  return { run: 'finished' }
}

async function end(drive: Drive, stop: Stop): Promise<RunOutcome> {
  if (drive.state.plan.onFailure === 'pause') {
    const absent = isHalt(stop) ? [] : (await dropGoneNodes(drive)).map(({ node, id }) => ({ node, id }))
    const paused = { ...stop, ...(absent.length > 0 && { absent }) }
    await drive.record({ event: 'run-paused', stop: paused })
    return { run: 'paused', stop: paused }
  }
  await drive.record({ event: 'run-failed', stop })
  return { run: 'failed', stop }
}

/** Tries to close every open `during`, and returns the first failure. */
async function closeAllOpen(drive: Drive): Promise<Stop | undefined> {
  const durings: During[] = []
  visitPlan(drive.state.plan, { during: during => durings.push(during) })
  const leftDown = await Promise.all(durings.map(during => closeIfOpen(drive, during)))
  return leftDown.find(stop => stop !== undefined)
}

/**
 * Finds the steps that an earlier process really started, since their gates must not be checked again. A step whose
 * state can't be determined counts as started.
 */
async function findUnderWay(drive: Drive): Promise<void> {
  const begunSteps: Step[] = []
  visitPlan(drive.state.plan, {
    step: step => {
      const { is } = inPlan(drive.state.steps, step.id)
      if (!step.optional && (is === 'started' || is === 'in-doubt')) begunSteps.push(step)
    },
  })
  await Promise.all(
    begunSteps.map(async step => {
      const found = await lookAt(drive, step, drive.stopping)
      if (!found || !('look' in found) || found.look !== 'absent') drive.underWay.add(step.id)
    }),
  )
}

/** Runs `work`, and on Ctrl-C tells the operator which steps the run is waiting for. */
async function listeningForStops(drive: Drive, work: () => Promise<RunOutcome>): Promise<RunOutcome> {
  const { stop, detach } = drive.ports.interruption
  const sayWhatIsAwaited = (): void => {
    const awaited = [...drive.performing]
    const text =
      awaited.length === 0
        ? 'Stopping now.'
        : `Stopping as soon as this is done: ${awaited.join(', ')}. Press Ctrl-C again to leave now; it then finishes by itself.`
    drive.tell({ event: 'stopping', text })
  }
  const sayLeaving = (): void =>
    drive.tell({
      event: 'stopping',
      text: 'Leaving. Steps that run on nodes finish by themselves. First, services that were stopped on purpose are started again.',
    })
  stop.addEventListener('abort', sayWhatIsAwaited)
  detach.addEventListener('abort', sayLeaving)
  try {
    return await work()
  } finally {
    stop.removeEventListener('abort', sayWhatIsAwaited)
    detach.removeEventListener('abort', sayLeaving)
  }
}

function refuseUnknown(plan: Plan, { performers, checkers }: Ports): void {
  const unknown = new Set<string>()
  visitPlan(plan, {
    step: ({ action }) => Object.hasOwn(performers, action.do) || unknown.add(`action ${action.do}`),
    gate: ({ check }) => Object.hasOwn(checkers, check.ask) || unknown.add(`check ${check.ask}`),
  })
  if (unknown.size > 0)
    throw new Refused(`This version of dcosctl does not know parts of the plan: ${[...unknown].join(', ')}.`, [
      'use the version of dcosctl that made the plan',
    ])
  const closed: string[] = []
  visitPlan(plan, { rolling: ({ id, atMost }) => atMost >= 1 || closed.push(id) })
  if (closed.length > 0) throw new Refused(`The plan lets no lane of ${closed.join(', ')} begin: at most 0 at once.`)
  const twice = ambiguousIds(plan)
  if (twice.length > 0) throw new Refused(`The plan names several parts the same: ${twice.join(', ')}.`)
}

function refuseToContinue({ plan, status, run }: RunState, ports: Ports): void {
  refuseUnknown(plan, ports)
  if (status.is === 'finished' || status.is === 'abandoned' || status.is === 'failed')
    throw new Refused(`Run ${run} is ${status.is}; there is nothing to continue.`, ['see all runs:  dcosctl run list'])
}
