// What a rolling and its lanes know of each other.
import type { NodeName } from '../plan/types.ts'
import type { Stop } from './events.ts'

/** The lanes of a rolling, as this process drives them. */
export interface ActiveLanes {
  readonly underWay: Set<NodeName>
  /** In order. */
  readonly stopped: { readonly node: NodeName; readonly stop: Stop; readonly canary: boolean }[]
  /** Lanes that have to be chosen again, first of all. Without `because` their start is in the journal. */
  readonly toRetry: { readonly node: NodeName; readonly because?: string }[]
  /** Why no further lane may start. */
  halted?: Stop
  /** An error in a lane; thrown once all lanes have ended. */
  thrown?: { readonly error: unknown }
  /** Resolved when a lane ends, and then replaced. */
  laneEnded: PromiseWithResolvers<void>
}
