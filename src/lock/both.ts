// The locks of a run that stops ZooKeeper: on the masters' disks and in ZooKeeper.
//
// The run relies on the disks. The lock in ZooKeeper, while it answers, keeps out other operators.

import { because, ifThere } from '../base/errors.ts'
import { pollUntil } from '../base/poll.ts'
import { whoami } from '../cli/whoami.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import type { World } from '../world/world.ts'
import { NoClusterId } from '../zookeeper/session/cluster-id.ts'
import { ConnectionLost, NoServer, SessionExpired } from '../zookeeper/session/errors.ts'
import type { Session } from '../zookeeper/session/session.ts'
import { type AcquiredLock, adoptLock, claimOptions, diskClaimOptions, lockForChanges, resumeLock } from './acquire.ts'
import type { Claim } from './claim.ts'
import { adoptDiskClaim, resumeDiskClaim, takeDiskClaim } from './disks/claim.ts'
import { openLockSession, reopenLockSession } from './session.ts'
import { adoptClaim } from './zookeeper/claim.ts'
import { Claimed, NoClaim } from './zookeeper/errors.ts'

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
    return combined(world, run, session, first, await takeDiskClaim(world, claiming))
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

/** For a resume. @throws Claimed, NoClaim, DcosctlError */
export async function lockBothAgain(world: World, folder: string, run: string, how: Again): Promise<LockWithSession> {
  const { open, take, takeOnDisks } = again[how]
  const session = await ifThere(open(world, folder), isDown)
  try {
    const first = session && (await ifThere(take(world, session, run), isUnclaimed))
    return combined(world, run, session, first, await takeOnDisks(world, { run, who: whoami(), ...above(first) }))
  } catch (error) {
    session?.detach() // It may be the session of a driver that is alive.
    throw error
  }
}

const above = (first: AcquiredLock | undefined) => (first ? { above: first.hold.token } : {})

function combined(
  world: World,
  run: string,
  session: Session | undefined,
  first: AcquiredLock | undefined,
  disks: Claim,
): LockWithSession {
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
          if (first && !first.hold.lost.aborted) await first.release('ended')
          else {
            // ZooKeeper may have come back with this session, which would count as somebody at work.
            await session?.close()
            await releaseInZookeeper(world, run)
          }
        } finally {
          await disks.release()
        }
      },
    },
  }
}

/** The lock in ZooKeeper outlives its session, and a restore brings it back. */
async function releaseInZookeeper(world: World, run: string): Promise<void> {
  if (await pollUntil(electedWithin, () => tryToRelease(world, run), Boolean)) return
  process.emitWarning(
    `ZooKeeper does not answer. If run ${run} still holds the lock later, release it:  dcosctl run abandon ${run} --lost --reason …`,
  )
}

/** False while ZooKeeper is down, or has not forgotten the session that this run lost. */
async function tryToRelease(world: World, run: string): Promise<boolean> {
  const session = await ifThere(openLockSession(world, undefined), isDown)
  if (!session) return false
  try {
    await ifThere(
      adoptClaim(claimOptions(session, run)).then(claim => claim.release()),
      isUnclaimed,
    )
    return true
  } catch (error) {
    if (error instanceof Claimed && error.claim?.run === run) return false
    throw error
  } finally {
    await session.close()
  }
}

/** Seconds for a ZooKeeper that was just started to elect a leader. */
const electedWithin = 60

/** Without data there is no /cluster-id either; the masters' own ids were checked at login. */
const isDown = (error: unknown): boolean =>
  [NoServer, ConnectionLost, SessionExpired, NoClusterId].some(kind => error instanceof kind)

const isUnclaimed = (error: unknown): boolean =>
  [NoClaim, ConnectionLost, SessionExpired].some(kind => error instanceof kind)
