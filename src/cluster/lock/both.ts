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
  /** Missing if the run has none, or ZooKeeper was down. Close it when the run has ended. */
  readonly session?: Session | undefined
  readonly lock: AcquiredLock
}

/** @throws Claimed, DcosctlError; then no lock is held */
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

/** On this workstation or another. There the old driver may live, so its session is not disturbed. */
export const again = {
  resume: { open: reopenLockSession, take: resumeLock, takeOnDisks: resumeDiskClaim },
  adopt: { open: openLockSession, take: adoptLock, takeOnDisks: adoptDiskClaim },
}
export type Again = keyof typeof again

/** For a resume. A run that `hasEnded` may have only one of them left. @throws Claimed, NoClaim, DcosctlError */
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
    session?.detach() // It may be the session of a driver that is alive.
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

/** A failure is only a warning: the next run, on any host, sees on the disks that this one has ended. */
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
