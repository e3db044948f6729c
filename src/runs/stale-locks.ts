// Releases stale locks of ended runs and of killed processes on this workstation, unless the operator has to decide.

import { existsSync } from 'node:fs'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { resumeDiskLock } from '../cluster/lock/disks/disk-lock.ts'
import { isProcessAlive } from '../cluster/lock/process-alive.ts'
import { hasRunReleasedDiskLock, releaseLockWithNewSession } from '../cluster/lock/release.ts'
import { whoami } from '../cluster/lock/whoami.ts'
import { ClusterBusyError, ClusterLockedError } from '../cluster/lock/zookeeper/errors.ts'
import type { LockRecord } from '../cluster/lock/zookeeper/format.ts'
import { getRunFolder, getRunsFolder, readRun } from '../engine/runs.ts'
import { processDiedReason } from './abandon-crashed-backups.ts'
import { releaseLockOfUnstartedRun } from './relock.ts'
import { abandonRun } from './resume.ts'

/**
 * Runs `operation`. If a stale lock blocks it, releases the lock and tries again.
 * @throws the errors of `operation`
 */
export async function retryAfterReleasingStaleLock<T>(ctx: ClusterContext, operation: () => Promise<T>): Promise<T> {
  try {
    return await operation()
  } catch (error) {
    const lockError = error instanceof ClusterBusyError || error instanceof ClusterLockedError ? error : undefined
    const lockNamesProcess = lockError instanceof ClusterBusyError || lockError?.holder !== undefined
    if (!lockError?.lock || !(await releaseIfStale(ctx, lockError.lock, lockNamesProcess))) throw error
    return operation()
  }
}

/**
 * Releases the lock of a run that has ended or died. Returns false if its process is alive, or if the operator has to
 * decide what happens to the run.
 */
async function releaseIfStale(ctx: ClusterContext, lockRecord: LockRecord, namesProcess: boolean): Promise<boolean> {
  const { run, who: holderProcess } = lockRecord
  if (await hasRunReleasedDiskLock(ctx, run)) return releaseLockWithNewSession(ctx, run)
  const me = whoami()
  // Check the pid only if the lock has an active process: after a reboot, another program may have that pid.
  if (holderProcess.host !== me.host || (namesProcess && isProcessAlive(holderProcess.pid))) return false
  const runsFolder = getRunsFolder(process.env, ctx.file.cluster.name)
  if (!existsSync(getRunFolder(runsFolder, run))) return false
  const lockHoldingRun = await readRun(runsFolder, run)
  if ('readError' in lockHoldingRun) return false
  try {
    if ('neverBegan' in lockHoldingRun) await releaseLockOfUnstartedRun(ctx, lockHoldingRun.folder, run)
    else {
      const { plan, status } = lockHoldingRun.state
      if (plan.onFailure === 'pause' && (status.is === 'running' || status.is === 'paused')) return false
      if (plan.lock === 'reading-without-zookeeper') await (await resumeDiskLock(ctx, { run, who: me })).release()
      else await abandonRun(ctx, run, processDiedReason, { quiet: true })
    }
    return true
  } catch (error) {
    if (error instanceof ClusterLockedError) return false
    throw error
  }
}
