// Removes the ZooKeeper lock of a run that has ended. The lock outlives its session, and a restore brings it back.
import { ifThere } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import { LockLost } from '../../engine/errors.ts'
import type { World } from '../context/world.ts'
import { lookAtDisks } from './disks/look.ts'
import { claimOptions, isDown, oldSessionTimeoutSeconds, openLockSession } from './session.ts'
import { adoptClaim } from './zookeeper/claim.ts'
import { Claimed, NoClaim, Unconfirmed } from './zookeeper/errors.ts'

/** The time that a newly started ZooKeeper gets to elect a leader. */
const electionTimeoutSeconds = 60

/** Returns true once the run holds no lock in ZooKeeper, or false if ZooKeeper stays down. */
export const releaseWithNewSession = (world: World, run: string): Promise<boolean> =>
  pollUntil(Math.max(electionTimeoutSeconds, oldSessionTimeoutSeconds(world)), () => tryToRelease(world, run), Boolean)

/** Returns false while ZooKeeper is down, or while the run's lost session has not expired yet. */
async function tryToRelease(world: World, run: string): Promise<boolean> {
  const session = await ifThere(openLockSession(world, undefined), isDown)
  if (!session) return false
  try {
    await (await adoptClaim(claimOptions(session, run))).release()
    return true
  } catch (error) {
    if (error instanceof NoClaim) return true
    if (error instanceof Claimed) return error.claim?.run !== run
    if (isDown(error) || error instanceof LockLost || error instanceof Unconfirmed) return false
    throw error
  } finally {
    await session.close()
  }
}

/** A run with both locks releases the one on the disks first, so every host can tell that it has ended. */
export const hasEndedOnDisks = async (world: World, run: string): Promise<boolean> =>
  (await lookAtDisks(world)).asked.some(({ released }) => released.includes(run))
