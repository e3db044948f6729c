// The locks of a run that stops ZooKeeper: on the masters' disks and in ZooKeeper.
//
// The run relies on the disks. The lock in ZooKeeper, while it answers, keeps out other operators.

import { because, Failed, ifThere } from '../../base/errors.ts'
import { whoami } from '../../cli/whoami.ts'
import { ConnectionLost, SessionExpired } from '../../clients/zookeeper/session/errors.ts'
import type { Session } from '../../clients/zookeeper/session/session.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { World } from '../context/world.ts'
import { type AcquiredLock, adoptLock, diskClaimOptions, lockForChanges, resumeLock } from './acquire.ts'
import type { Claim } from './claim.ts'
import { adoptDiskClaim, resumeDiskClaim, takeDiskClaim } from './disks/claim.ts'
import { releaseWithNewSession } from './release.ts'
import { isDown, openLockSession, reopenLockSession } from './session.ts'
import { NoClaim } from './zookeeper/errors.ts'

export interface LockWithSession {
  /** Undefined if the run has no session or ZooKeeper was down. Close it when the run has ended. */
  readonly session?: Session | undefined
  readonly lock: AcquiredLock
}

/** @throws ClusterLockedError or DcosctlError, in which case no lock is held */
export async function lockBoth(world: World, plan: DcosPlan, run: string, folder: string): Promise<LockWithSession> {
  const session = await ifThere(openLockSession(world, folder), isDown)
  let first: AcquiredLock | undefined
  try {
    first = session && (await lockForChanges(world, session, plan, run))
    const claiming = { ...diskClaimOptions(plan, run), kind: 'changing', ...above(first) } as const
    return combined(world, run, { session, first }, await takeDiskClaim(world, claiming))
  } catch (error) {
    await first?.release('ended').catch(left => process.emitWarning(because(left)))
    await session?.close()
    throw error
  }
}

/**
 * `resume` is for a run of this workstation, `adopt` for one from another. `adopt` opens a new session, since the old
 * process may still be alive.
 */
export const again = {
  resume: { open: reopenLockSession, take: resumeLock, takeOnDisks: resumeDiskClaim },
  adopt: { open: openLockSession, take: adoptLock, takeOnDisks: adoptDiskClaim },
}
export type Again = keyof typeof again

/**
 * Takes both locks again for a resume. A run that `hasEnded` may have only one of them left.
 * @throws ClusterLockedError, LockNotHeldError, DcosctlError
 */
export async function lockBothAgain(
  world: World,
  folder: string,
  run: string,
  how: Again,
  hasEnded: boolean,
): Promise<LockWithSession> {
  const { open, take, takeOnDisks } = again[how]
  const session = await ifThere(open(world, folder), isDown)
  try {
    const first = session && (await ifThere(take(world, session, run), isUnclaimed))
    try {
      const disks = await takeOnDisks(world, { run, who: whoami(), ...above(first) })
      return combined(world, run, { session, first }, disks)
    } catch (error) {
      if (hasEnded && first && error instanceof NoClaim) return { session, lock: first }
      throw error
    }
  } catch (error) {
    session?.detach() // Don't close the session: it may belong to a process that is still running.
    throw error
  }
}

const above = (first: AcquiredLock | undefined) => (first ? { above: first.hold.token } : {})

interface InZookeeper {
  readonly session: Session | undefined
  readonly first: AcquiredLock | undefined
}

function combined(world: World, run: string, { session, first }: InZookeeper, disks: Claim): LockWithSession {
  return {
    session,
    lock: {
      hold: disks.hold,
      async release(how) {
        const { lost } = disks.hold
        // The lock is lost; the journal says why.
        if (lost.aborted && how === 'waits') return
        if (lost.aborted) throw lost.reason
        if (how === 'waits') {
          // While ZooKeeper is down this fails, which is fine: a resume expects that.
          if (first && !first.hold.lost.aborted) await first.release('waits').catch(() => {})
          return disks.leave()
        }
        try {
          await disks.release()
        } finally {
          await releaseInZookeeper(world, run, { session, first })
        }
      },
    },
  }
}

/** A failure is only a warning, because the next run on any host sees on the disks that this run has ended. */
async function releaseInZookeeper(world: World, run: string, { session, first }: InZookeeper): Promise<void> {
  try {
    if (first) return await first.release('ended')
    await session?.close()
    if (!(await releaseWithNewSession(world, run))) throw new Failed('it does not answer')
  } catch (error) {
    process.emitWarning(
      `Run ${run} may still hold its lock in ZooKeeper: ${because(error).replace(/\.$/, '')}. The next backup or other run releases it.`,
    )
  }
}

const isUnclaimed = (error: unknown): boolean =>
  [NoClaim, ConnectionLost, SessionExpired].some(kind => error instanceof kind)
