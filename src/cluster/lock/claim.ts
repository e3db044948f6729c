// What a run has that holds the lock, in ZooKeeper or on the masters' disks.
import type { Hold } from '../../engine/ports.ts'

export interface Claim {
  readonly hold: Hold
  /** Marks the claim as paused; it stays when this process ends. @throws LockLost */
  leave(): Promise<void>
  /** @throws LockLost */
  release(): Promise<void>
}
