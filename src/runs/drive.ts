// Executes a run that has its lock, and cleans up however it ends.

import { basename, dirname } from 'node:path'
import { logged } from '../base/debug-log.ts'
import { because, DcosctlError } from '../base/errors.ts'
import { keepDebugLog } from '../base/files/debug-log-file.ts'
import { hideWaiting } from '../base/text/waiting.ts'
import { dcosctlVersion } from '../base/version.ts'
import type { Renderer } from '../cli/progress/renderer.ts'
import type { ProgressKind } from '../cli/run-flags.ts'
import { whoami } from '../cli/whoami.ts'
import type { World } from '../cluster/context/world.ts'
import { forgetSharedAnswers } from '../cluster/discovery/shared-answer.ts'
import type { AcquiredLock } from '../cluster/lock/acquire.ts'
import type { RunOutcome } from '../engine/events.ts'
import { type JournalFile, readJournal } from '../engine/journal-file.ts'
import type { Hold, Interruption, Ports } from '../engine/ports.ts'
import { fold, type RunState } from '../engine/state.ts'
import { systemClock } from '../engine/system-clock.ts'
import type { Action } from '../plan/actions.ts'
import type { Check } from '../plan/checks.ts'
import { performers } from './actions.ts'
import { checkers } from './checks.ts'
import { choose } from './choose-node.ts'
import type { Listening } from './interruption.ts'
import { membership } from './membership.ts'
import { rendererFor } from './renderers.ts'

export interface RunFlags {
  readonly progress?: ProgressKind | undefined
  readonly quiet?: boolean | undefined
}

/** The outcome of a run that has ended or paused, and the state in its journal. */
export interface RunResult {
  readonly run: string
  readonly outcome: RunOutcome
  readonly state: RunState
  /** Set if the run had already ended, and only its lock had to be released. */
  readonly onlyReleased?: true
}

export async function drive(
  world: World,
  journal: JournalFile,
  session: { close(): Promise<unknown> } | undefined,
  taken: AcquiredLock,
  flags: RunFlags,
  interruption: Listening,
  work: (ports: Ports<Action, Check, World>) => Promise<RunOutcome>,
): Promise<RunResult> {
  const showWaiting = hideWaiting()
  const closeDebugLog = keepDebugLog(dirname(journal.path))
  let renderer: Renderer | undefined
  const shown = async (): Promise<RunOutcome> => {
    renderer = await rendererFor(flags.progress, flags.quiet === true)
    renderer.past(journal.records.map(({ at, event }) => ({ ...event, at })))
    const ports = portsFor(world, journal, taken.hold, interruption, renderer)
    return logged(
      { kind: 'run', node: '-', purpose: `dcosctl ${dcosctlVersion}` },
      () => work(ports),
      ({ run }) => run,
    )
  }
  try {
    const outcome = await shown().catch(async error => {
      // After an internal error or a journal write failure, a run that has started keeps its lock as paused.
      await taken.release((await hasBegun(journal)) ? 'waits' : 'ended')
      throw error
    })
    await taken.release(outcome.run === 'paused' ? 'waits' : 'ended').catch(error => {
      throw error instanceof DcosctlError ? error : stillLocked(journal, outcome, error)
    })
    const state = fold((await readJournal(dirname(journal.path))).map(({ event }) => event))
    if (!state) throw new Error(`the journal of the run is empty: ${journal.path}`)
    return { run: state.run, outcome, state }
  } finally {
    interruption.off()
    // Close all of them, even if one fails.
    const given = await Promise.allSettled([renderer?.close(), session?.close(), journal.close()])
    closeDebugLog()
    showWaiting()
    for (const { reason } of given.filter(one => one.status === 'rejected')) process.emitWarning(because(reason))
  }
}

/** Creates the error for a lock that can't be released. The run's own work is not affected. */
function stillLocked({ path }: JournalFile, { run: ended }: RunOutcome, cause: unknown): DcosctlError {
  const run = basename(dirname(path))
  return new DcosctlError('PAUSED_LOCK', {
    what: `Run ${run} is ${ended}, but its lock on the cluster could not be released: ${because(cause)}.`,
    state: 'What the run did is done.',
    next: [`release the lock:  dcosctl run resume ${run}`],
    cause,
  })
}

function portsFor(
  world: World,
  journal: JournalFile,
  hold: Hold,
  interruption: Interruption,
  renderer: Renderer,
): Ports<Action, Check, World> {
  return {
    by: whoami(),
    world,
    performers,
    checkers,
    choose,
    membership,
    journal,
    clock: systemClock,
    hold,
    interruption,
    stepEnded: () => forgetSharedAnswers(world),
    tell: event => renderer.tell(event),
    rendererFailed: error => process.emitWarning(`The display failed; the run continues: ${because(error)}`),
  }
}

/** Returns true if the journal has a record. A run without one can't be resumed, so it must not keep the lock. */
export const hasBegun = async ({ path }: JournalFile): Promise<boolean> =>
  readJournal(dirname(path)).then(
    records => records.length > 0,
    () => true,
  )
