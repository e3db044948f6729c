// The status of an agent in Mesos, and whether an operator caused it.

import { formatShortList, formatUtcMinute } from '../../base/text/format.ts'
import type { NodeName } from '../types.ts'

/**
 * The status of an agent in Mesos. `not active` means stopped or disconnected, while Mesos still waits for it. The last
 * three are set by an operator: the agent gets no new tasks, and Mesos doesn't say whether it is running.
 */
export type AgentStatus = 'active' | 'not active' | 'draining' | 'drained' | 'deactivated'

interface Standing {
  readonly state: AgentStatus
}

export const isAgentDeactivated = ({ state }: Standing): boolean => state !== 'active' && state !== 'not active'

/** Returns text like `a3 drained since 2026-11-20T02:11Z, a7 deactivated`, or an empty string if there are none. */
export const describeDeactivatedAgents = (
  allAgents: readonly (Standing & { readonly name: NodeName; readonly since?: string })[],
): string =>
  formatShortList(
    allAgents
      .filter(isAgentDeactivated)
      .map(({ name, state, since }) => `${name} ${state}${since ? ` since ${formatUtcMinute(since)}` : ''}`),
  )

/** Returns a text on the agents that are in maintenance, or an empty string if there are none. */
export const describeMaintenance = (agentNames: readonly NodeName[]): string =>
  agentNames.length === 0 ? '' : `${formatShortList(agentNames)} in maintenance, until Mesos' /machine/up`
