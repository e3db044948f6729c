// Takes the lock of an existing run again, and lets go of it.

import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { readDiskLocks } from '../cluster/lock/disks/disk-access.ts'
import { listConfirmedDiskLocks } from '../cluster/lock/disks/majority.ts'
import { makeLockVisibleOnDisks } from '../cluster/lock/visible-on-disks.ts'
import {
  type LockWithZookeeperSession,
  type ResumeOrAdopt,
  relockZookeeperAndDisks,
  resumeAndAdoptLockFunctions,
} from '../cluster/lock/zookeeper-and-disks.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import type { RequiredLockKind } from '../plan/types.ts'

export interface RelockRequest {
  readonly run: string
  readonly folder: string
  readonly mode: ResumeOrAdopt
  readonly lockKind: RequiredLockKind
  readonly hasEnded: boolean
  /** Missing if the run was killed before it wrote its plan. */
  readonly plan?: DcosPlan
}

/** @throws LockNotHeldError, ClusterLockedError */
export async function relock(ctx: ClusterContext, request: RelockRequest): Promise<LockWithZookeeperSession> {
  const { run, folder, mode, lockKind, hasEnded, plan } = request
  if (lockKind === 'changing-without-zookeeper') return relockZookeeperAndDisks(ctx, folder, run, mode, hasEnded, plan)
  const { open: openSession, take } = resumeAndAdoptLockFunctions[mode]
  const session = await openSession(ctx, folder)
  try {
    const zkLock = await take(ctx, session, run)
    return { session, lock: plan ? await makeLockVisibleOnDisks(ctx, zkLock, { plan, run, undo: 'waits' }) : zkLock }
  } catch (error) {
    session.detach() // Don't close the session: it may belong to a process that is still running.
    throw error
  }
}

/** Releases the lock, and closes its session even if that fails. */
export async function releaseAndClose(
  { lock, session }: LockWithZookeeperSession,
  runStatus: 'ended' | 'waits',
): Promise<void> {
  await using _session = session
  await lock.release(runStatus)
}

/**
 * Releases the lock of a run that was killed before it changed anything.
 * @throws the same errors as `relock`
 */
export async function releaseLockOfUnstartedRun(ctx: ClusterContext, folder: string, run: string): Promise<void> {
  // Look at the disks, because the journal has no plan yet that says which locks the run took.
  const hasDiskLock = listConfirmedDiskLocks(await readDiskLocks(ctx)).some(({ record }) => record.run === run)
  const lockKind = hasDiskLock ? 'changing-without-zookeeper' : 'changing'
  await releaseAndClose(await relock(ctx, { run, folder, mode: 'resume', lockKind, hasEnded: true }), 'ended')
}
