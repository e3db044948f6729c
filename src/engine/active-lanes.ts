// The state that a `rolling` shares with its lanes (one lane per node).
import type { NodeName } from '../plan/types.ts'
import type { RunStopReason } from './events.ts'

/** The lanes of a `rolling` that this process is running. */
export interface ActiveLanes {
  readonly underWay: Set<NodeName>
  /** The lanes that failed in this process, in the order of failure. */
  readonly failedLanes: { readonly node: NodeName; readonly stop: RunStopReason }[]
  /** Lanes to choose again before any others. If `reason` is missing, their start is already in the journal. */
  readonly toRetry: { readonly node: NodeName; readonly reason?: string }[]
  /** The lanes that have never started. */
  readonly waitingNodes: NodeName[]
  /** The reason why no further lane may start. */
  haltReason?: RunStopReason
  /** An error from a lane, which is rethrown once all lanes have ended. */
  laneError?: { readonly error: unknown }
  /** Resolved when a lane ends, and then replaced. */
  laneEnded: PromiseWithResolvers<void>
}
