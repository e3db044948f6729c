// Starts a run: creates its journal, takes the lock, and starts the engine.

import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { DcosctlError, errorMessage, refusedError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { writeStderr } from '../base/text/terminal.ts'
import type { ZookeeperSession } from '../clients/zookeeper/session/session.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { describeClockSkew, getSkewCorrectedBackupTime } from '../cluster/discovery/store/backup-time.ts'
import {
  type AcquiredLock,
  lockForChanges,
  lockForReading,
  noopLock,
  takeReadLockOnMasterDisks,
} from '../cluster/lock/acquire.ts'
import { openLockSession } from '../cluster/lock/session.ts'
import { makeLockVisibleOnDisks } from '../cluster/lock/visible-on-disks.ts'
import { type LockWithZookeeperSession, lockZookeeperAndDisks } from '../cluster/lock/zookeeper-and-disks.ts'
import { executePlan } from '../engine/engine.ts'
import { JournalWriteError } from '../engine/errors.ts'
import { createJournal } from '../engine/journal-file.ts'
import { createRunName, getRunFolder, getRunsFolder } from '../engine/runs.ts'
import { systemClock } from '../engine/system-clock.ts'
import { type DcosPlan, parsePlan } from '../plan/dcos-plan.ts'
import { executeRunAndReleaseLock, hasRunStarted, type RunDisplayFlags } from './drive.ts'
import { listenForInterrupts } from './interruption.ts'
import { pinContainers, withContainerLocations } from './plan-nodes.ts'
import { addSettingsDriftAndRunningSteps, type RunResultWithDetails } from './reports/loose-ends.ts'
import { retryAfterReleasingStaleLock } from './stale-locks.ts'

async function acquire(
  ctx: ClusterContext,
  plan: DcosPlan,
  run: string,
  runFolder: string,
): Promise<LockWithZookeeperSession> {
  switch (plan.lock) {
    case 'changing':
      return lockInZookeeper(ctx, runFolder, async zkSession =>
        makeLockVisibleOnDisks(ctx, await lockForChanges(ctx, zkSession, plan, run), { plan, run, undo: 'ended' }),
      )
    case 'changing-without-zookeeper':
      return lockZookeeperAndDisks(ctx, plan, run, runFolder)
    case 'reading':
      return lockInZookeeper(ctx, runFolder, zookeeperSession => lockForReading(ctx, zookeeperSession, plan, run))
    case 'reading-without-zookeeper':
      return { lock: await takeReadLockOnMasterDisks(ctx, plan, run) }
    case 'none':
      return { lock: noopLock }
  }
}

/**
 * Refuses a plan that could not be read back from the journal, because its run could not be resumed.
 * @throws DcosctlError REFUSED
 */
function assertPlanParses(plan: DcosPlan): void {
  try {
    parsePlan(plan)
  } catch (error) {
    throw refusedError(
      `The plan can't be run, since its journal could not be read back: ${errorMessage(error)}.`,
      suggest`see the whole plan:  the same command with --plan --json`,
    )
  }
}

/**
 * Returns the time for the run's name. It is corrected for a wrong clock if the run takes a backup, because the backup
 * gets the run's name.
 */
async function getStartTime(ctx: ClusterContext, { stages }: DcosPlan): Promise<Date> {
  if (!stages.some(({ id }) => id === 'backup')) return new Date()
  const clockSkewWarning = await describeClockSkew(ctx)
  if (clockSkewWarning !== undefined) writeStderr(`Warning: ${clockSkewWarning}\n`)
  return getSkewCorrectedBackupTime(ctx)
}

/**
 * Creates a run's journal, takes its lock and executes the plan.
 * @throws ClusterLockedError, ClusterBusyError or DcosctlError, in which case nothing has changed
 */
export async function startRun(
  ctx: ClusterContext,
  confirmedPlan: DcosPlan,
  flags: RunDisplayFlags,
): Promise<RunResultWithDetails> {
  const plan = withContainerLocations(ctx, confirmedPlan)
  pinContainers(ctx, plan)
  assertPlanParses(plan)
  const runName = createRunName(await getStartTime(ctx, plan), randomBytes(2).toString('hex'))
  const runFolder = getRunFolder(getRunsFolder(process.env, ctx.file.cluster.name), runName)
  const journal = await createJournal(runFolder, systemClock)
  const interrupts = listenForInterrupts()
  let both: LockWithZookeeperSession
  try {
    both = await retryAfterReleasingStaleLock(ctx, () => acquire(ctx, plan, runName, runFolder))
  } catch (error) {
    interrupts.off()
    await journal.close()
    await rm(runFolder, { recursive: true, force: true })
    throw error
  }
  try {
    const runResult = await executeRunAndReleaseLock(ctx, journal, both.session, both.lock, flags, interrupts, ports =>
      executePlan(plan, runName, ports),
    )
    return await addSettingsDriftAndRunningSteps(ctx, runResult)
  } catch (error) {
    if (!(error instanceof JournalWriteError)) throw error
    const hasRunBegun = await hasRunStarted(journal)
    if (!hasRunBegun) await rm(runFolder, { recursive: true, force: true })
    throw journalFailureError(error, plan, hasRunBegun)
  }
}

async function lockInZookeeper(
  ctx: ClusterContext,
  runFolder: string,
  takeLock: (session: ZookeeperSession) => Promise<AcquiredLock>,
): Promise<LockWithZookeeperSession> {
  const zookeeperSession = await openLockSession(ctx, runFolder)
  try {
    return { session: zookeeperSession, lock: await takeLock(zookeeperSession) }
  } catch (error) {
    await zookeeperSession.close()
    throw error
  }
}

/** Explains that the journal can't be written. Only runs that can wait for the operator are reported as paused. */
function journalFailureError(error: JournalWriteError, { onFailure }: DcosPlan, hasRunBegun: boolean): DcosctlError {
  const next = ['free disk space for the journal, or fix its disk, then try again']
  if (!hasRunBegun)
    return new DcosctlError('REFUSED', { what: error.message, state: 'Nothing was changed.', next, cause: error })
  if (onFailure === 'pause') return error
  const clusterStateText = 'Everything that was stopped runs again, and earlier backups are unchanged.'
  return new DcosctlError('FAILED', {
    what: error.message,
    state: clusterStateText,
    next: [...next, suggest`see:  dcosctl backup list`],
    cause: error,
  })
}
