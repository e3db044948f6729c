// The lock that a run holds, in ZooKeeper or on the masters' disks.
import type { Hold } from '../../engine/ports.ts'

export interface Claim {
  readonly hold: Hold
  /**
   * Marks the lock as paused, so that it stays after this process ends.
   * @throws LockLostError
   */
  leave(): Promise<void>
  /** @throws LockLost */
  release(): Promise<void>
}
