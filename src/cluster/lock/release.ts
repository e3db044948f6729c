// Removes the ZooKeeper lock of a run that has ended. The lock outlives its session, and a restore brings it back.
import { ignoreMissing } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import { LockLostError } from '../../engine/errors.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { readDiskLocks } from './disks/disk-access.ts'
import { buildLockOptions, getSessionExpiryWaitSeconds, isZookeeperDownError, openLockSession } from './session.ts'
import { ClusterLockedError, LockNotHeldError, LockUnconfirmedError } from './zookeeper/errors.ts'
import { adoptZookeeperLock } from './zookeeper/write-lock.ts'

/** The time that a newly started ZooKeeper gets to elect a leader. */
const electionTimeoutSeconds = 60

/** Returns true once the run holds no lock in ZooKeeper, or false if ZooKeeper stays down. */
export const releaseLockWithNewSession = (ctx: ClusterContext, runId: string): Promise<boolean> =>
  pollUntil(Math.max(electionTimeoutSeconds, getSessionExpiryWaitSeconds(ctx)), () => tryToRelease(ctx, runId), Boolean)

/** Returns false while ZooKeeper is down, or while the run's lost session has not expired yet. */
async function tryToRelease(ctx: ClusterContext, runId: string): Promise<boolean> {
  await using session = await ignoreMissing(openLockSession(ctx, undefined), isZookeeperDownError)
  if (!session) return false
  try {
    await (await adoptZookeeperLock(buildLockOptions(session, runId))).release()
    return true
  } catch (error) {
    if (error instanceof LockNotHeldError) return true
    if (error instanceof ClusterLockedError) return error.lock?.run !== runId
    if (isZookeeperDownError(error) || error instanceof LockLostError || error instanceof LockUnconfirmedError)
      return false
    throw error
  }
}

/**
 * Returns true if a master's disk records that the run has released its lock. A run with both locks releases the one on
 * the disks first, so every host can tell that it has ended.
 */
export const hasRunReleasedDiskLock = async (ctx: ClusterContext, runId: string): Promise<boolean> =>
  (await readDiskLocks(ctx)).reached.some(({ releasedRuns }) => releasedRuns.includes(runId))
