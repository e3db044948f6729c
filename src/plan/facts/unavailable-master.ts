// A master that a backup has to do without, at least in part.
import type { NodeName } from '../types.ts'

export interface UnavailableMaster {
  readonly name: NodeName
  readonly why: string
  /** Whether SSH works, so that its files can be copied. */
  readonly isReached: boolean
  /** Whether its ZooKeeper is in the quorum. */
  readonly serves: boolean
}
