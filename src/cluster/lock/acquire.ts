// Acquires the lock that a run needs, and releases it when the run ends.

import { because, DcosctlError } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import { whoami } from '../../cli/whoami.ts'
import { ConnectionLost, SessionExpired } from '../../clients/zookeeper/session/errors.ts'
import type { Session } from '../../clients/zookeeper/session/session.ts'
import { LockLost } from '../../engine/errors.ts'
import type { Hold } from '../../engine/ports.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { World } from '../context/world.ts'
import type { Claim } from './claim.ts'
import { refuseIfLockedOnDisks, releaseLostOnDisks, takeDiskClaim } from './disks/claim.ts'
import { processAlive } from './process-alive.ts'
import { releaseWithNewSession } from './release.ts'
import { claimOptions, oldSessionTimeoutSeconds, openLockSession } from './session.ts'
import { adoptClaim, resumeClaim, takeClaim } from './zookeeper/claim.ts'
import { NoClaim } from './zookeeper/errors.ts'
import type { ClaimNode, ReadingNode } from './zookeeper/format.ts'
import { readingRuns } from './zookeeper/lock-state.ts'
import { startReading } from './zookeeper/reading.ts'
import { raiseTokenTo } from './zookeeper/token.ts'

export interface AcquiredLock {
  readonly hold: Hold
  /** Pass `waits` if the run is only paused, so that it keeps the lock. */
  release(how: 'ended' | 'waits'): Promise<void>
}

/** A lock that does nothing, for a run that never contacts the cluster. */
export const noLock: AcquiredLock = {
  hold: { token: 0, lost: new AbortController().signal, assertHeld: async () => {} },
  release: async () => {},
}

/** @throws ClusterLockedError, or DcosctlError LOCKED while a read-only run is active */
export async function lockForChanges(
  world: World,
  session: Session,
  plan: DcosPlan,
  run: string,
): Promise<AcquiredLock> {
  const { token } = await refuseIfLockedOnDisks(world)
  // After a restore, nodes may remember a higher token than ZooKeeper.
  await raiseTokenTo(session, token)
  const claim = await takeClaim({
    ...claimOptions(session, run),
    runbook: plan.runbook,
    cluster: plan.cluster.id,
    restores: restoredBy(plan),
  })
  const [[reader]] = await Promise.all([livingReaders(world, session), refuseIfLockedOnDisks(world)]).catch(
    async error => {
      await claim.release() // Otherwise the cluster would stay locked by a run that never began.
      throw error
    },
  )
  if (!reader) return acquired(world, session, claim, run)
  await claim.release()
  throw new DcosctlError('LOCKED', {
    what: `Run ${reader.run} (${reader.runbook}) by ${reader.who.user}@${reader.who.host} has held a read lock on this cluster since ${reader.since}. Nothing can be changed until it has ended.`,
    state: 'Nothing was changed.',
    next: ['see whether it has ended:  dcosctl status'],
  })
}

/**
 * Returns the active read locks. First waits for those of dead processes on this workstation, which expire with their
 * sessions.
 */
function livingReaders(world: World, session: Session): Promise<readonly ReadingNode[]> {
  const { host } = whoami()
  const isGhost = ({ who }: ReadingNode) => who.host === host && !processAlive(who.pid)
  return pollUntil(
    oldSessionTimeoutSeconds(world),
    () => readingRuns(session),
    found => !found.some(isGhost),
  )
}

/** If our previous process died, waits until its session has expired. */
export async function resumeLock(world: World, session: Session, run: string): Promise<AcquiredLock> {
  const oldSessionTimeoutMs = oldSessionTimeoutSeconds(world) * 1000
  return acquired(world, session, await resumeClaim({ ...claimOptions(session, run), oldSessionTimeoutMs }), run)
}

export const adoptLock = async (world: World, session: Session, run: string): Promise<AcquiredLock> =>
  acquired(world, session, await adoptClaim(claimOptions(session, run)), run)

function acquired(world: World, session: Session, claim: Claim, run: string): AcquiredLock {
  const { lost } = claim.hold
  const asLockLost = (error: unknown) =>
    error instanceof DcosctlError ? error : new LockLost(`it could not be released: ${because(error)}`, run, error)
  return {
    hold: claim.hold,
    async release(how) {
      if (lost.aborted && how === 'waits') return // The lock is already lost, and the journal says why.
      try {
        lost.throwIfAborted()
        await (how === 'ended' ? claim.release() : claim.leave())
      } catch (error) {
        if (how === 'waits') throw asLockLost(error)
        // Close the session first: if ZooKeeper still knows it, the run would look active.
        await session.close()
        if (!(await releaseWithNewSession(world, run))) throw asLockLost(error)
      }
    },
  }
}

export async function lockForReading(
  world: World,
  session: Session,
  plan: DcosPlan,
  run: string,
): Promise<AcquiredLock> {
  await refuseIfLockedOnDisks(world, 'a paused run')
  const { hold, end } = await startReading({ ...claimOptions(session, run), runbook: plan.runbook })
  return {
    hold,
    release: () =>
      end().catch(error => {
        // The lock will expire with its session, which nobody keeps alive any more.
        if (error instanceof ConnectionLost || error instanceof SessionExpired) return
        process.emitWarning(`The lock could not be released and expires on its own: ${because(error)}`)
      }),
  }
}

export const diskClaimOptions = ({ runbook, cluster }: DcosPlan, run: string) => ({
  run,
  runbook,
  cluster: cluster.id,
  who: whoami(),
  now: () => new Date(),
})

/**
 * Takes a read lock on a majority of the masters' disks, or on the reachable ones if the operator accepted that risk in
 * the plan.
 */
export async function lockOnDisks(world: World, plan: DcosPlan, run: string): Promise<AcquiredLock> {
  const enough = plan.accepted.some(({ what }) => what === 'no-majority-lock') ? 'reachable' : 'majority'
  const { hold, release } = await takeDiskClaim(world, { ...diskClaimOptions(plan, run), kind: 'reading', enough })
  return {
    hold,
    release: () =>
      release().catch(error =>
        process.emitWarning(
          `The lock on the masters' disks could not be released and expires on its own: ${because(error)}`,
        ),
      ),
  }
}

/**
 * Releases the lock of a run whose workstation or journal is lost. No service is restarted, since nobody knows which
 * were down.
 * @throws LockNotHeldError, or ClusterLockedError while the run is still active
 */
export async function releaseLostRun(world: World, run: string): Promise<void> {
  const onDisks = await releaseLostOnDisks(world, run)
  const session = await openLockSession(world, undefined).catch(error => {
    if (!onDisks) throw error
    process.emitWarning(`Can't check ZooKeeper for a lock of the run: ${because(error)}`)
  })
  try {
    if (session) await (await adoptClaim(claimOptions(session, run))).release()
  } catch (error) {
    if (!(onDisks && error instanceof NoClaim)) throw error
  } finally {
    await session?.close()
  }
}

function restoredBy({ madeFrom: from }: DcosPlan): ClaimNode['restores'] {
  if (from?.command !== 'restore' || from.backup === null) return undefined
  return { backup: from.backup, only: from.into === null ? from.only : `path:${from.into}`, how: from.how }
}
