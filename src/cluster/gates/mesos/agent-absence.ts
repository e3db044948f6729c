// Tracks how long each agent has been unreachable, to show when Mesos will give up on it.

import type { NodeName } from '../../../plan/types.ts'
import { durationToSeconds } from '../../config/time-limits.ts'
import { oncePerContext } from '../../context/cache.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'

/** When each agent was first seen unreachable. */
const getAbsences = oncePerContext(() => new Map<NodeName, number>())

/** Returns the seconds since this process first saw the agent unreachable. */
function secondsUnavailable(ctx: ClusterContext, agentName: NodeName): number {
  const nowMs = performance.now()
  return (nowMs - getAbsences(ctx).getOrInsertComputed(agentName, () => nowMs)) / 1000
}

export const resetAgentUnreachableTimer = (ctx: ClusterContext, agentName: NodeName): void =>
  void getAbsences(ctx).delete(agentName)

/** Returns the agents that have been unreachable for too long. Until they are back, no other agent may go down. */
export function listAgentsAbsentTooLong(ctx: ClusterContext): readonly NodeName[] {
  const alarmAfterSeconds = durationToSeconds(ctx.file.thresholds.agentAlarmAfter)
  return [...getAbsences(ctx).keys()].filter(agentName => secondsUnavailable(ctx, agentName) >= alarmAfterSeconds)
}

/**
 * Describes how long an agent has been unavailable. Uses whole minutes, so that a waiting gate does not print a new
 * text on every poll.
 */
export function describeAgentAbsence(ctx: ClusterContext, agentName: NodeName): string {
  const giveUpAfterMinutes = Math.round(durationToSeconds(ctx.file.thresholds.agentUnreachableAfter) / 60)
  const awaySeconds = secondsUnavailable(ctx, agentName)
  return awaySeconds < 60
    ? 'unavailable'
    : `unavailable for ${Math.floor(awaySeconds / 60)} min; Mesos gives up on it after ${giveUpAfterMinutes} min`
}
