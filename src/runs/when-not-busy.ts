// Waits for another active run, or skips the backup, if you asked for that.
import { setTimeout as pause } from 'node:timers/promises'
import { DcosctlError, Failed } from '../base/errors.ts'
import { sayDuration } from '../cluster/config/duration.ts'
import type { World } from '../cluster/context/world.ts'
import { isOutage } from '../cluster/discovery/outage.ts'
import { busyRun } from '../cluster/lock/explain-outage.ts'
import { refuseWhileBusy } from '../cluster/lock/session.ts'
import { Busy, Claimed } from '../cluster/lock/zookeeper/errors.ts'
import { releasingLeftovers } from './own-leftovers.ts'

/** The behaviour while another run is changing the cluster. */
export type WhenBusy =
  | { readonly is: 'refuse' }
  /** Waits for the other run to pause or end, and skips the backup on timeout. A timeout of 0 skips at once. */
  | { readonly is: 'skip'; readonly timeoutSeconds: number }

export interface WaitClock {
  /** Returns monotonic time in milliseconds. */
  now(): number
  pause(milliseconds: number): Promise<unknown>
}

const realTime: WaitClock = { now: () => performance.now(), pause }
/** The interval is long because each poll opens a ZooKeeper session. */
const pollIntervalMs = 30_000

/**
 * Checks for an active run before the work, and again if the work fails because a node is down, since a run may have
 * just begun.
 * @throws DcosctlError SKIPPED if the run is still active at the deadline; ClusterLockedError if it has died
 */
export async function whenNotBusy<T>(
  when: WhenBusy,
  atWork: () => Promise<void>,
  work: () => Promise<T>,
  time: WaitClock = realTime,
): Promise<T> {
  if (when.is === 'refuse') {
    const busy = await busyRun(atWork)
    if (busy) throw busy
    return work()
  }
  const end = time.now() + when.timeoutSeconds * 1000
  let busy: Busy | undefined
  for (;;) {
    const trouble = await troubleOf(atWork)
    // While masters restart, ZooKeeper may briefly be unable to say that the run is still active.
    if (trouble instanceof Claimed || (trouble !== undefined && !(trouble instanceof Busy) && !busy)) throw trouble
    if (trouble === undefined) {
      try {
        return await work()
      } catch (error) {
        const found = error instanceof Busy ? error : isOutage(error) && (await busyRun(atWork))
        if (!found) throw error
        busy = found
      }
    }
    if (trouble instanceof Busy) busy = trouble
    const left = end - time.now()
    if (left <= 0) throw busy ? skipped(busy, when.timeoutSeconds) : trouble
    await time.pause(Math.min(left, pollIntervalMs))
  }
}

async function troubleOf(question: () => Promise<void>): Promise<unknown> {
  try {
    await question()
    return undefined
  } catch (error) {
    return error ?? new Failed('it failed without a reason')
  }
}

export const refuseWhileBusyIn = (world: World) => (): Promise<void> =>
  releasingLeftovers(world, () => refuseWhileBusy(world))

function skipped(busy: Busy, waited: number): DcosctlError {
  const state = `No backup was taken${waited > 0 ? ` after waiting for ${sayDuration(waited)}` : ''}.`
  return new DcosctlError('SKIPPED', { what: busy.message, state, cause: busy })
}
