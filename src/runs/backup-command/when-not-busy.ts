// Waits for another active run, or skips the backup, if you asked for that.
import { setTimeout as pause } from 'node:timers/promises'
import { DcosctlError, OperationError } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/durations.ts'
import { trackWait } from '../../base/text/pending-waits.ts'
import type { ContextCache } from '../../cluster/context/cache.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { isTransientOutage } from '../../cluster/discovery/outage.ts'
import { findActiveRun } from '../../cluster/lock/explain-outage.ts'
import { refuseWhileRunIsActive } from '../../cluster/lock/session.ts'
import { ClusterBusyError, ClusterLockedError } from '../../cluster/lock/zookeeper/errors.ts'
import { retryAfterReleasingStaleLock } from '../stale-locks.ts'

/** The behaviour while another run is changing the cluster. */
export type BusyPolicy =
  | { readonly kind: 'refuse' }
  /** Waits for the other run to pause or end, and skips the backup on timeout. A timeout of 0 skips at once. */
  | { readonly kind: 'skip'; readonly timeoutSeconds: number }

export interface WaitClock {
  /** Returns monotonic time in milliseconds. */
  now(): number
  pause(milliseconds: number): Promise<unknown>
}

const realTime: WaitClock = { now: () => performance.now(), pause }
/** The time between checks for an active run. The time is long because each check opens a ZooKeeper session. */
const pollIntervalMs = 30_000

/**
 * Checks for an active run before the work, and again if the work fails because a node is down, since a run may have
 * just begun.
 * @throws DcosctlError SKIPPED if the run is still active at the deadline; ClusterLockedError if it has died
 */
export async function runWhenNotBusy<T>(
  busyPolicy: BusyPolicy,
  assertIdle: () => Promise<void>,
  operation: () => Promise<T>,
  clock: WaitClock = realTime,
): Promise<T> {
  if (busyPolicy.kind === 'refuse') {
    const busyError = await findActiveRun(assertIdle)
    if (busyError) throw busyError
    return operation()
  }

  const deadlineMs = clock.now() + busyPolicy.timeoutSeconds * 1000
  let lastBusyError: ClusterBusyError | undefined
  for (;;) {
    const idleCheckError = await catchError(assertIdle)
    if (idleCheckError === undefined) {
      try {
        return await operation()
      } catch (error) {
        lastBusyError = await findRunThatCaused(error, assertIdle)
        if (!lastBusyError) throw error
      }
    } else {
      lastBusyError = getRunToWaitFor(idleCheckError, lastBusyError)
      if (!lastBusyError) throw idleCheckError
    }

    const timeLeftMs = deadlineMs - clock.now()
    if (timeLeftMs <= 0) throw skippedError(lastBusyError, busyPolicy.timeoutSeconds)
    await trackWait({ subject: 'the end of', target: 'another run' }, clock.pause(Math.min(timeLeftMs, pollIntervalMs)))
  }
}

/** Returns the error that names the active run, or undefined if waiting can't help after this failed check. */
function getRunToWaitFor(
  idleCheckError: unknown,
  seenBefore: ClusterBusyError | undefined,
): ClusterBusyError | undefined {
  // A lock that no process continues does not go away by itself.
  if (idleCheckError instanceof ClusterLockedError) return undefined
  if (idleCheckError instanceof ClusterBusyError) return idleCheckError
  // Once an active run was seen, keep waiting through other errors: that run may be restarting ZooKeeper.
  return seenBefore
}

/** Returns the error that names an active run, if such a run explains why the work has failed. */
async function findRunThatCaused(
  error: unknown,
  assertIdle: () => Promise<void>,
): Promise<ClusterBusyError | undefined> {
  if (error instanceof ClusterBusyError) return error
  if (isTransientOutage(error)) return findActiveRun(assertIdle)
  return undefined
}

async function catchError(runCheck: () => Promise<void>): Promise<unknown> {
  try {
    await runCheck()
    return undefined
  } catch (error) {
    return error ?? new OperationError('it failed without a reason')
  }
}

/** @param survey gets the answers of the last check, for planning */
export const createNoActiveRunAssertion = (ctx: ClusterContext, survey?: ContextCache) => (): Promise<void> =>
  retryAfterReleasingStaleLock(ctx, () => {
    survey?.clear()
    return refuseWhileRunIsActive({ ...ctx, survey })
  })

function skippedError(busyError: ClusterBusyError, waitedSeconds: number): DcosctlError {
  const state = `No backup was taken${waitedSeconds > 0 ? ` after waiting for ${formatDuration(waitedSeconds)}` : ''}.`
  return new DcosctlError('SKIPPED', { what: busyError.message, state, cause: busyError })
}
