// Keeps new nodes from going down while more have failed than a `rolling` allows.

import type { Lane, NodeName, PartId, RollingPart } from '../plan/types.ts'
import type { ActiveLanes } from './active-lanes.ts'
import { hasLaneWorked } from './lane-progress.ts'
import { findPlannedStop } from './planned-stop.ts'
import { getPartOrThrow, type RollingState, type RunState } from './state.ts'

/**
 * Returns true while too few canaries have finished. Nodes that needed no work don't count, since they prove nothing.
 */
export const isCanaryPhase = (
  { canaries, lanes }: RollingPart,
  { doneCount, changedNodes, dropped }: RollingState,
): boolean => changedNodes.length < canaries && doneCount + dropped < lanes.length

/**
 * Returns true if the lane, or without one any new lane, must not begin. A failure counts until its node has passed, is on
 * hold, or has left the run. No canary may fail, no hook, and no gate that guards the whole rollout.
 */
export function isBlockedByFailures(
  state: RunState,
  rolling: RollingPart,
  lane: Lane | undefined,
  { failedLanes }: ActiveLanes,
): boolean {
  const rollingState = getPartOrThrow(state.rollings, rolling.id)
  if (lane && hasLaneWorked(state, lane)) return false
  const findLane = (node: NodeName) => rolling.lanes.find(other => other.node === node) ?? { node, parts: [] }
  // Nodes that failed untouched before a resume would wait for each other. By rank, the chooser picks among them.
  const ignoresUntouched = rolling.order === 'by-rank' || (lane !== undefined && rollingState.failures.has(lane.node))
  const stoppedAt = new Map<NodeName, PartId>([
    ...[...rollingState.failures]
      .filter(([node]) => node !== lane?.node && !state.held.has(node))
      .filter(([node]) => !ignoresUntouched || hasLaneWorked(state, findLane(node)))
      .map(([node, { part }]) => [node, part] as const),
    ...failedLanes.map(({ node, stop }) => [node, stop.part] as const),
  ])
  const concernsAll = ([node, partId]: readonly [NodeName, PartId]): boolean =>
    findLane(node).parts.some(part => part.id === partId && ('isHook' in part || 'guardsRollout' in part))
  const hasCanary = isCanaryPhase(rolling, rollingState) || findPlannedStop(state, 'canaries', rolling.id) !== undefined
  const budget = hasCanary ? 0 : rolling.budget.failures
  return stoppedAt.size > budget || [...stoppedAt].some(concernsAll)
}
