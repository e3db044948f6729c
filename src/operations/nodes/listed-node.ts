// The data that `dcosctl node list` shows for a node.

import type { Utilization } from '../../clients/mesos/agents.ts'
import type { Role } from '../../plan/actions.ts'
import type { AgentStanding } from '../../plan/facts/agent-standing.ts'
import type { Leads } from '../../plan/facts/facts.ts'
import type { NodeName } from '../../plan/types.ts'

export interface ListedNode {
  readonly name: NodeName
  /** Null if the agent's host is unknown. */
  readonly address: string | null
  readonly role: Role
  /** The DC/OS version; null if the node can't be queried. */
  readonly version: string | null
  readonly state: AgentStanding | 'unreachable' | 'in maintenance' | 'not registered'
  readonly leads: readonly Leads[]
  /** The share of resources in use. Only set for registered agents. */
  readonly used: Utilization | null
  /** The reason why a master is not active. */
  readonly reason?: string
}
