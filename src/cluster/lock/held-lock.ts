// The lock that a run holds, in ZooKeeper or on the masters' disks.
import type { LockHandle } from '../../engine/ports.ts'

export interface HeldLock {
  readonly hold: LockHandle
  /**
   * Marks the lock as paused, so that it stays after this process ends.
   * @throws LockLostError
   */
  leave(): Promise<void>
  /**
   * Removes the lock for good.
   * @throws LockLostError
   */
  release(): Promise<void>
}
