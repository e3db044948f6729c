// Tries a backup once more if it lost its lock.
import type { RunResult } from './drive.ts'

/**
 * Runs a backup once more if it lost its read lock. The lock ends with its ZooKeeper session, for example during a long
 * election. The backup has changed nothing, so it can start again, unless another run has begun in the meantime.
 */
export async function retryIfLockWasLost(attempt: () => Promise<RunResult>): Promise<RunResult> {
  const left = await attempt()
  return hasLostReadingLock(left) ? attempt() : left
}

const hasLostReadingLock = ({ outcome, state }: RunResult): boolean =>
  state.plan.lock.startsWith('reading') && outcome.run === 'failed' && outcome.stop.why === 'claim-lost'
