// Continues a run: resumes, adopts or abandons it.

import { emptyMachine } from '../../runbooks/reinstall.ts'
import { because, refused } from '../base/errors.ts'
import { whoDecides } from '../cli/whoami.ts'
import { quoteIfNeeded } from '../clients/ssh/quote.ts'
import type { World } from '../cluster/context/world.ts'
import { type Again, again, type LockWithSession, lockBothAgain } from '../cluster/lock/both.ts'
import { lookAtDisks } from '../cluster/lock/disks/look.ts'
import { heldOn } from '../cluster/lock/disks/majority.ts'
import { NoClaim } from '../cluster/lock/zookeeper/errors.ts'
import { abandon, resume } from '../engine/engine.ts'
import type { RunEvent, RunOutcome } from '../engine/events.ts'
import { type JournalFile, openJournal, readJournal, salvageJournal } from '../engine/journal-file.ts'
import type { Ports } from '../engine/ports.ts'
import { fold, type RunState } from '../engine/state.ts'
import { systemClock } from '../engine/system-clock.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { parsePlan } from '../plan/dcos-plan.ts'
import type { PlanLock } from '../plan/types.ts'
import { runName } from '../plan/values.ts'
import { type ExplainedRun, withAftermath } from './aftermath.ts'
import { closeJournal } from './close-journal.ts'
import { drive, type RunFlags } from './drive.ts'
import { type KnownRun, readableRun } from './find-run.ts'
import { listen } from './interruption.ts'
import { refuseWhatOthersCanWrite } from './journal-owner.ts'
import { agentsKnownTo } from './membership.ts'

interface Way {
  readonly how: Again
  /** The operator's decisions, to journal before the run continues. */
  readonly said: readonly RunEvent[]
  journal(folder: string): Promise<JournalFile>
  goOn(state: RunState, ports: Ports): Promise<RunOutcome>
}

const resuming: Way = {
  how: 'resume',
  said: [],
  journal: folder => openJournal(folder, systemClock),
  goOn: resume,
}

/**
 * Journals the operator's decisions, then resumes the run.
 * @throws LockNotHeldError, ClusterLockedError, DamagedJournalError, DcosctlError
 */
export async function resumeRun(
  world: World,
  known: KnownRun,
  said: readonly RunEvent[],
  flags: RunFlags,
): Promise<ExplainedRun> {
  return continueRun(world, known, flags, { ...resuming, said })
}

/**
 * Takes over a run whose folder was copied from another workstation.
 * @throws the same errors as `resumeRun`
 */
export async function adoptRun(world: World, known: KnownRun, flags: RunFlags): Promise<ExplainedRun> {
  return continueRun(world, known, flags, { ...resuming, how: 'adopt' })
}

/** Restarts what is down and ends the run for good. Reads a damaged journal up to the damage. */
export async function abandonRun(
  world: World,
  named: string | undefined,
  reason: string,
  flags: RunFlags = {},
): Promise<ExplainedRun> {
  const known = await readableRun(world.file.cluster.name, named)
  let why = reason
  return continueRun(world, known, flags, {
    ...resuming,
    async journal(folder) {
      const { journal, kept } = await salvageJournal(folder, systemClock)
      if (kept !== undefined) why = `${reason} (its journal was damaged, and is kept as it was in ${kept})`
      return journal
    },
    goOn: (state, ports) => abandon(state, ports, whoDecides(), why),
  }).catch(async (error: unknown) => {
    const { run, folder, state } = known
    // Give up if a `during` is open: without the lock, the run can't restart what it has stopped.
    if (!(error instanceof NoClaim) || [...state.durings.values()].includes('open')) throw error
    if (!(await closeJournal(folder, state, reason))) throw error
    return withAftermath(world, { run, outcome: { run: 'abandoned' }, state })
  })
}

async function continueRun(
  world: World,
  { run, folder, state: known }: KnownRun,
  flags: RunFlags,
  { how, said, journal: open, goOn }: Way,
): Promise<ExplainedRun> {
  await refuseWhatOthersCanWrite(folder)
  const state = checked(known)
  const { plan } = state
  learnNodes(world, plan)
  const interruption = listen()
  let both: LockWithSession
  try {
    both = await lockAgain(world, plan.lock, folder, run, how, outcomeOf(state) !== undefined)
  } catch (error) {
    interruption.off()
    if (!(error instanceof NoClaim && outcomeOf(state))) throw error
    throw refused(
      `Run ${run} is ${state.status.is}, and its lock is released. There is nothing to continue.`,
      'see all runs:  dcosctl run list',
    )
  }
  const { session, lock: taken } = both
  let journal: JournalFile | undefined
  let now: CheckedState
  try {
    // Open the journal only once we hold the lock: opening cuts off an incomplete last line, which a live process may
    // still be writing.
    journal = await open(folder)
    await journal.append(said)
    const read = fold((await readJournal(folder)).map(({ event }) => event))
    now = read ? checked(read) : state
  } catch (error) {
    interruption.off()
    await taken
      .release('waits')
      .catch(left => process.emitWarning(`The run can't be marked as paused: ${because(left)}`))
    await session?.close()
    await journal?.close()
    throw error
  }
  const outcome = outcomeOf(now)
  if (outcome) {
    // The run ended, but its process died before it released the lock.
    interruption.off()
    try {
      await taken.release('ended')
    } finally {
      await session?.close()
      await journal.close()
    }
    return { run, outcome, state: now, onlyReleased: true }
  }
  return withAftermath(
    world,
    await drive(world, journal, session, taken, flags, interruption, ports => goOn(now, ports)),
  )
}

/** Returns the outcome of a run that has ended, or undefined if it has not. */
function outcomeOf({ status }: RunState): RunOutcome | undefined {
  switch (status.is) {
    case 'finished':
    case 'abandoned':
      return { run: status.is }
    case 'failed':
      return { run: 'failed', stop: status.stop }
    default:
      return undefined
  }
}

/**
 * Releases the lock of a run that was killed before it changed anything.
 * @throws the same errors as `resumeRun`
 */
export async function releaseUnbegun(world: World, folder: string, run: string): Promise<void> {
  // Look at the disks, because the journal has no plan yet that says which locks the run took.
  const isOnDisks = heldOn(await lookAtDisks(world)).some(({ node }) => node.run === run)
  const lock = isOnDisks ? 'changing-without-zookeeper' : 'changing'
  const { session, lock: taken } = await lockAgain(world, lock, folder, run, 'resume', true)
  try {
    await taken.release('ended')
  } finally {
    await session?.close()
  }
}

async function lockAgain(
  world: World,
  lock: PlanLock,
  folder: string,
  run: string,
  how: Again,
  hasEnded: boolean,
): Promise<LockWithSession> {
  if (lock === 'changing-without-zookeeper') return lockBothAgain(world, folder, run, how, hasEnded)
  const { open, take } = again[how]
  const session = await open(world, folder)
  try {
    return { session, lock: await take(world, session, run) }
  } catch (error) {
    session.detach() // Don't close the session: it may belong to a process that is still running.
    throw error
  }
}

/** Validates every value that nodes will execute, because a half-done run can't be planned again. */
function checked(state: RunState): CheckedState {
  try {
    return { ...state, run: runName.parse(state.run), plan: parsePlan(state.plan) }
  } catch (error) {
    throw refused(
      `The journal of run ${state.run} is not used: ${because(error)}.`,
      'continue with the version of dcosctl that started it',
      `if that is impossible, release the lock:  dcosctl run abandon ${quoteIfNeeded(state.run)} --lost --reason …`,
    )
  }
}

type CheckedState = RunState & { readonly plan: DcosPlan }

/**
 * Adds the plan's nodes to the context, including agents that Mesos no longer lists and machines that were accepted as
 * empty.
 */
function learnNodes(world: World, plan: DcosPlan): void {
  for (const part of plan.stages.flatMap(({ parts }) => parts)) {
    if (part.kind === 'step' && part.action.do === 'free-disk')
      world.addAgents(part.action.nodes.map(({ node, address }) => ({ name: node, address })))
    if (part.kind === 'step' && part.action.do === 'install-node') {
      const { node: name, address, role } = part.action
      if (role !== 'master') world.addAgents([{ name, address }])
      if (plan.accepted.some(({ what }) => what === emptyMachine)) world.mayBeEmpty?.add(name)
    }
  }
  const agents = agentsKnownTo(plan)
  world.addAgents(agents.map(({ node, address }) => ({ name: node, address })))
  for (const { node, address } of agents) world.plannedNames?.set(address, node)
}
