// Acquires the lock that a run needs, and releases it when the run ends.

import { DcosctlError, errorMessage } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { withWaitIndicator } from '../../base/text/waiting.ts'
import {
  isAccessDenied,
  SessionExpiredError,
  ZookeeperConnectionLostError,
} from '../../clients/zookeeper/session/errors.ts'
import type { ZookeeperSession } from '../../clients/zookeeper/session/session.ts'
import { LockLostError } from '../../engine/errors.ts'
import type { LockHandle } from '../../engine/ports.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { isAccepted } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { createChrootIfMissing } from '../discovery/zookeeper/top-znodes.ts'
import { acquireDiskLock, refuseIfLockedOnDisks, releaseDiskLockOfLostRun } from './disks/disk-lock.ts'
import type { HeldLock } from './held-lock.ts'
import { isProcessAlive } from './process-alive.ts'
import { releaseLockWithNewSession } from './release.ts'
import {
  buildLockOptions,
  getSessionExpiryWaitSeconds,
  openLockSession,
  refuseIfRunIsActiveInZookeeper,
} from './session.ts'
import { whoami } from './whoami.ts'
import { ClusterLockedError, LockNotHeldError } from './zookeeper/errors.ts'
import type { LockOwner, LockRecord, ReadLockRecord } from './zookeeper/format.ts'
import { listReadLocks, readLockState } from './zookeeper/lock-state.ts'
import { acquireReadLock } from './zookeeper/read-lock.ts'
import { raiseFencingTokenTo } from './zookeeper/token.ts'
import { acquireZookeeperLock, adoptZookeeperLock, resumeZookeeperLock } from './zookeeper/write-lock.ts'

export interface AcquiredLock {
  readonly handle: LockHandle
  /** Releases the lock. Pass `waits` if the run is only paused, so that it keeps the lock. */
  release(runOutcome: 'ended' | 'waits'): Promise<void>
}

/** A lock that does nothing, for a run that never contacts the cluster. */
export const noopLock: AcquiredLock = {
  handle: { token: 0, lossSignal: new AbortController().signal, assertHeld: async () => {} },
  release: async () => {},
}

/**
 * Takes the exclusive lock in ZooKeeper for a run that changes the cluster.
 * @throws ClusterLockedError, or DcosctlError LOCKED while a read-only run is active
 */
export async function lockForChanges(
  ctx: ClusterContext,
  session: ZookeeperSession,
  plan: DcosPlan,
  runId: string,
): Promise<AcquiredLock> {
  const { token: highestDiskToken } = await refuseIfLockedOnDisks(ctx)
  await createChrootIfMissing(ctx)
  // After a restore, nodes may remember a higher token than ZooKeeper.
  await raiseFencingTokenTo(session, highestDiskToken)
  const heldZookeeperLock = await acquireZookeeperLock({
    ...buildLockOptions(session, runId),
    runbook: plan.runbook,
    cluster: plan.cluster.id,
    restores: getRestoreTarget(plan),
  })
  const [[blockingReadLock]] = await Promise.all([listLiveReaders(ctx, session), refuseIfLockedOnDisks(ctx)]).catch(
    async error => {
      await heldZookeeperLock.release() // Release the lock, or the cluster would stay locked by a run that never began.
      throw error
    },
  )
  if (!blockingReadLock) return toAcquiredLock(ctx, session, heldZookeeperLock, runId)
  await heldZookeeperLock.release()
  throw readLockHeldError(blockingReadLock)
}

/**
 * Refuses if another run has any lock in ZooKeeper. For a run that may read them, but not write its own.
 * @throws ClusterLockedError, DcosctlError LOCKED, NoAuthError
 */
export async function refuseIfLockedInZookeeper(
  ctx: ClusterContext,
  session: ZookeeperSession,
  runId: string,
): Promise<void> {
  const { lock, holder } = await readLockState(session)
  if (lock && lock.node.run !== runId) throw new ClusterLockedError(lock.node, holder?.node)
  const [blockingReadLock] = await listLiveReaders(ctx, session)
  if (blockingReadLock) throw readLockHeldError(blockingReadLock)
}

function readLockHeldError(blockingReadLock: ReadLockRecord): DcosctlError {
  return new DcosctlError('LOCKED', {
    what: `Run ${blockingReadLock.run} (${blockingReadLock.runbook}) by ${blockingReadLock.who.user}@${blockingReadLock.who.host} has held a read lock on this cluster since ${blockingReadLock.since}. Nothing can be changed until it has ended.`,
    state: 'Nothing was changed.',
    next: [suggest`see whether it has ended:  dcosctl status`],
  })
}

/**
 * Returns the active read locks. First waits for those of dead processes on this workstation, which expire with their
 * sessions.
 */
function listLiveReaders(ctx: ClusterContext, session: ZookeeperSession): Promise<readonly ReadLockRecord[]> {
  return pollUntil(
    getSessionExpiryWaitSeconds(ctx),
    () => listReadLocks(session),
    readLocks => !readLocks.some(isDeadOnThisHost),
  )
}

/**
 * Takes the ZooKeeper lock again for a resumed run. If the run's previous process died, waits until its session has
 * expired.
 */
export async function relockForResumedRun(
  ctx: ClusterContext,
  session: ZookeeperSession,
  runId: string,
): Promise<AcquiredLock> {
  const expiryWaitMs = getSessionExpiryWaitSeconds(ctx) * 1000
  return toAcquiredLock(
    ctx,
    session,
    await resumeZookeeperLock({ ...buildLockOptions(session, runId), oldSessionTimeoutMs: expiryWaitMs }),
    runId,
  )
}

export const takeOverLockFromOtherHost = async (
  ctx: ClusterContext,
  session: ZookeeperSession,
  run: string,
): Promise<AcquiredLock> => toAcquiredLock(ctx, session, await adoptZookeeperLock(buildLockOptions(session, run)), run)

function toAcquiredLock(ctx: ClusterContext, session: ZookeeperSession, heldLock: HeldLock, run: string): AcquiredLock {
  const { lossSignal } = heldLock.hold
  const toLockLost = (error: unknown) =>
    error instanceof DcosctlError
      ? error
      : new LockLostError(`it could not be released: ${errorMessage(error)}`, run, error)
  return {
    handle: heldLock.hold,
    async release(runOutcome) {
      if (lossSignal.aborted && runOutcome === 'waits') return // The lock is already lost, and the journal says why.
      try {
        lossSignal.throwIfAborted()
        await (runOutcome === 'ended' ? heldLock.release() : heldLock.leave())
      } catch (error) {
        if (runOutcome === 'waits') throw toLockLost(error)
        // Close the session first: if ZooKeeper still knows it, the run would look active.
        await session.close()
        if (!(await releaseLockWithNewSession(ctx, run))) throw toLockLost(error)
      }
    },
  }
}

export async function lockForReading(
  ctx: ClusterContext,
  session: ZookeeperSession,
  plan: DcosPlan,
  runId: string,
): Promise<AcquiredLock> {
  await refuseIfLockedOnDisks(ctx, 'a paused run')
  const { hold, end } = await acquireReadLock({ ...buildLockOptions(session, runId), runbook: plan.runbook })
  return {
    handle: hold,
    release: () =>
      end().catch(error => {
        // The lock will expire with its session, which nobody keeps alive any more.
        if (error instanceof ZookeeperConnectionLostError || error instanceof SessionExpiredError) return
        process.emitWarning(`The lock could not be released and expires on its own: ${errorMessage(error)}`)
      }),
  }
}

export const buildDiskLockOptions = ({ runbook, cluster: clusterIdentity }: DcosPlan, runId: string) => ({
  run: runId,
  runbook,
  cluster: clusterIdentity.id,
  who: whoami(),
  now: () => new Date(),
})

/**
 * Takes a read lock on a majority of the masters' disks, or on the reachable ones if the operator accepted that risk in
 * the plan.
 */
export async function takeReadLockOnMasterDisks(
  ctx: ClusterContext,
  plan: DcosPlan,
  run: string,
): Promise<AcquiredLock> {
  const quorum = isAccepted(plan.accepted, 'no-majority-lock') ? 'reachable' : 'majority'
  const { hold, release } = await acquireDiskLock(ctx, { ...buildDiskLockOptions(plan, run), kind: 'reading', quorum })
  // A run that locks only in ZooKeeper may have begun before. From now on, it sees this lock.
  if (getRunbookTraits(plan).isBackup)
    await refuseIfRunIsActiveInZookeeper(ctx).catch(async (error: unknown) => {
      await release()
      throw error
    })
  return {
    handle: hold,
    release: () =>
      release().catch(error =>
        process.emitWarning(
          `The lock on the masters' disks could not be released and expires on its own: ${errorMessage(error)}`,
        ),
      ),
  }
}

/**
 * Releases the lock of a run whose workstation or journal is lost. No service is restarted, since nobody knows which
 * were down.
 * @throws LockNotHeldError, or ClusterLockedError while the run is still active
 */
export async function releaseLockOfLostRun(ctx: ClusterContext, runId: string): Promise<void> {
  const wasDiskLockReleased = await releaseDiskLockOfLostRun(ctx, runId)
  await using session = await openLockSession(ctx, undefined).catch(error => {
    if (!wasDiskLockReleased) throw error
    process.emitWarning(`Can't check ZooKeeper for a lock of the run: ${errorMessage(error)}`)
    return undefined
  })
  if (!session) return
  try {
    await waitForSessionOfDeadProcess(ctx, session, runId)
    await (await adoptZookeeperLock(buildLockOptions(session, runId))).release()
  } catch (error) {
    if (!(wasDiskLockReleased && (error instanceof LockNotHeldError || isAccessDenied(error)))) throw error
  }
}

/** ZooKeeper takes a killed process for alive until its session expires. Only its own host knows better. */
function waitForSessionOfDeadProcess(ctx: ClusterContext, zkClient: ZookeeperSession, runId: string): Promise<unknown> {
  const pendingSessionExpiry = pollUntil(
    getSessionExpiryWaitSeconds(ctx),
    () => readLockState(zkClient),
    ({ holder }) => holder?.node.run !== runId || !isDeadOnThisHost(holder.node),
  )
  return withWaitIndicator('the end of the session of', runId, pendingSessionExpiry)
}

const isDeadOnThisHost = ({ who }: { readonly who: LockOwner }): boolean =>
  who.host === whoami().host && !isProcessAlive(who.pid)

function getRestoreTarget({ madeFrom: inputs }: DcosPlan): LockRecord['restores'] {
  if (inputs?.command !== 'restore' || inputs.backup === null) return undefined
  return { backup: inputs.backup, only: inputs.into === null ? inputs.only : `path:${inputs.into}`, how: inputs.how }
}
