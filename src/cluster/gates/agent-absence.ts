// Tracks how long each agent has been unreachable, to show when Mesos will give up on it.

import type { NodeName } from '../../plan/types.ts'
import { durationToSeconds } from '../config/time-limits.ts'
import { getOrCreate, oncePerContext } from '../context/cache.ts'
import type { ClusterContext } from '../context/cluster-context.ts'

/** When each agent was first seen unreachable. */
const getAbsences = oncePerContext(() => new Map<NodeName, number>())

/** Returns the seconds since this process first saw the agent unreachable. */
function secondsUnavailable(ctx: ClusterContext, node: NodeName): number {
  const nowMs = performance.now()
  return (nowMs - getOrCreate(getAbsences(ctx), node, () => nowMs)) / 1000
}

export const resetAgentUnreachableTimer = (ctx: ClusterContext, node: NodeName): void =>
  void getAbsences(ctx).delete(node)

/** Returns the agents that have been unreachable for too long. Until they are back, no other agent may go down. */
export function listAgentsAbsentTooLong(ctx: ClusterContext): readonly NodeName[] {
  const limitSeconds = durationToSeconds(ctx.file.thresholds.agentAlarmAfter)
  return [...getAbsences(ctx).keys()].filter(node => secondsUnavailable(ctx, node) >= limitSeconds)
}

/**
 * Describes how long an agent has been unavailable. Uses whole minutes, so that a waiting gate does not print a new
 * text on every poll.
 */
export function describeAgentAbsence(ctx: ClusterContext, node: NodeName): string {
  const limitMinutes = Math.round(durationToSeconds(ctx.file.thresholds.agentUnreachableAfter) / 60)
  const awaySeconds = secondsUnavailable(ctx, node)
  return awaySeconds < 60
    ? 'unavailable'
    : `unavailable for ${Math.floor(awaySeconds / 60)} min; Mesos gives up on it after ${limitMinutes} min`
}
