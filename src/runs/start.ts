// Starts a run: creates its journal, takes the lock, and starts the engine.
import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { because, DcosctlError, refused } from '../base/errors.ts'
import { toStderr } from '../base/text/terminal.ts'
import type { Session } from '../clients/zookeeper/session/session.ts'
import type { World } from '../cluster/context/world.ts'
import { backupTime, sayWrongClock } from '../cluster/discovery/backup-time.ts'
import { type AcquiredLock, lockForChanges, lockForReading, lockOnDisks, noLock } from '../cluster/lock/acquire.ts'
import { type LockWithSession, lockBoth } from '../cluster/lock/both.ts'
import { openLockSession } from '../cluster/lock/session.ts'
import { execute } from '../engine/engine.ts'
import { JournalUnwritable } from '../engine/errors.ts'
import { createJournal } from '../engine/journal-file.ts'
import { newRunName, runFolder, runsFolder } from '../engine/runs.ts'
import { systemClock } from '../engine/system-clock.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { parsePlan } from '../plan/dcos-plan.ts'
import { type ExplainedRun, withAftermath } from './aftermath.ts'
import { drive, hasBegun, type RunFlags } from './drive.ts'
import { listen } from './interruption.ts'
import { releasingLeftovers } from './own-leftovers.ts'

async function acquire(world: World, plan: DcosPlan, run: string, folder: string): Promise<LockWithSession> {
  switch (plan.lock) {
    case 'changing':
      return lockInZookeeper(world, folder, session => lockForChanges(world, session, plan, run))
    case 'changing-without-zookeeper':
      return lockBoth(world, plan, run, folder)
    case 'reading':
      return lockInZookeeper(world, folder, session => lockForReading(world, session, plan, run))
    case 'reading-without-zookeeper':
      return { lock: await lockOnDisks(world, plan, run) }
    case 'none':
      return { lock: noLock }
  }
}

/** A plan that can't be read back could not be resumed. @throws DcosctlError REFUSED */
function refuseUnreadable(plan: DcosPlan): void {
  try {
    parsePlan(plan)
  } catch (error) {
    throw refused(
      `The plan can't be run, since its journal could not be read back: ${because(error)}.`,
      'see the whole plan:  the same command with --plan --json',
    )
  }
}

/** Uses the corrected backup time if the run takes a backup, because the backup gets the run's name. */
async function startTimeOf(world: World, { stages }: DcosPlan): Promise<Date> {
  if (!stages.some(({ id }) => id === 'backup')) return new Date()
  const wrongClock = await sayWrongClock(world)
  if (wrongClock !== undefined) toStderr(`Warning: ${wrongClock}\n`)
  return backupTime(world)
}

/** @throws ClusterLockedError, ClusterBusyError or DcosctlError, in which case nothing has changed */
export async function startRun(world: World, plan: DcosPlan, flags: RunFlags): Promise<ExplainedRun> {
  refuseUnreadable(plan)
  const run = newRunName(await startTimeOf(world, plan), randomBytes(2).toString('hex'))
  const folder = runFolder(runsFolder(process.env, world.file.cluster.name), run)
  const journal = await createJournal(folder, systemClock)
  const interruption = listen()
  let both: LockWithSession
  try {
    both = await releasingLeftovers(world, () => acquire(world, plan, run, folder))
  } catch (error) {
    interruption.off()
    await journal.close()
    await rm(folder, { recursive: true, force: true })
    throw error
  }
  try {
    const result = await drive(world, journal, both.session, both.lock, flags, interruption, ports =>
      execute(plan, run, ports),
    )
    return await withAftermath(world, result)
  } catch (error) {
    if (!(error instanceof JournalUnwritable)) throw error
    const begun = await hasBegun(journal)
    if (!begun) await rm(folder, { recursive: true, force: true })
    throw withoutJournal(error, plan, begun)
  }
}

async function lockInZookeeper(
  world: World,
  folder: string,
  take: (session: Session) => Promise<AcquiredLock>,
): Promise<LockWithSession> {
  const session = await openLockSession(world, folder)
  try {
    return { session, lock: await take(session) }
  } catch (error) {
    await session.close()
    throw error
  }
}

/** Explains that the journal can't be written. Only runs that can wait for the operator are reported as paused. */
function withoutJournal(error: JournalUnwritable, { onFailure }: DcosPlan, begun: boolean): DcosctlError {
  const next = ['free disk space for the journal, or fix its disk, then try again']
  if (!begun)
    return new DcosctlError('REFUSED', { what: error.message, state: 'Nothing was changed.', next, cause: error })
  if (onFailure === 'pause') return error
  const state = 'Everything that was stopped runs again, and earlier backups are unchanged.'
  return new DcosctlError('FAILED', {
    what: error.message,
    state,
    next: [...next, 'see:  dcosctl backup list'],
    cause: error,
  })
}
