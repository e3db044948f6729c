// A master that is wholly or partly unavailable for a backup.
import type { NodeName } from '../types.ts'

export interface UnavailableMaster {
  readonly name: NodeName
  readonly why: string
  /** True if SSH works, so that the master's files can be copied. */
  readonly isReached: boolean
  /** True if the master's ZooKeeper is in the quorum. */
  readonly serves: boolean
}
