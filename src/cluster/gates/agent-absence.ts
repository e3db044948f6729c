// Tracks how long each agent has been unreachable, to show when Mesos will give up on it.

import type { NodeName } from '../../plan/types.ts'
import { seconds } from '../config/time-limits.ts'
import type { World } from '../context/world.ts'

const since = new WeakMap<World, Map<NodeName, number>>()

const memory = (world: World): Map<NodeName, number> => {
  const known = since.get(world) ?? new Map<NodeName, number>()
  since.set(world, known)
  return known
}

/** Returns the seconds since this process first saw the agent unreachable. */
function secondsUnavailable(world: World, node: NodeName): number {
  const known = memory(world)
  const now = performance.now()
  const first = known.get(node) ?? now
  known.set(node, first)
  return (now - first) / 1000
}

export const clearAbsence = (world: World, node: NodeName): void => void memory(world).delete(node)

/** Returns the agents that have been unreachable for too long. Until they are back, no other agent may go down. */
export function absentTooLong(world: World): readonly NodeName[] {
  const limit = seconds(world.file.thresholds.agentAlarmAfter)
  return [...memory(world).keys()].filter(node => secondsUnavailable(world, node) >= limit)
}

/** Uses whole minutes, so that a waiting gate does not print a new text on every poll. */
export function sayUnavailable(world: World, node: NodeName): string {
  const limit = Math.round(seconds(world.file.thresholds.agentUnreachableAfter) / 60)
  const away = secondsUnavailable(world, node)
  return away < 60
    ? 'unavailable'
    : `unavailable for ${Math.floor(away / 60)} min; Mesos gives up on it after ${limit} min`
}
