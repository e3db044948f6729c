// What `dcosctl node list` knows of a node.

import type { Utilization } from '../../clients/mesos/agents.ts'
import type { Role } from '../../plan/actions.ts'
import type { AgentStanding } from '../../plan/facts/agent-standing.ts'
import type { Leads } from '../../plan/facts/facts.ts'
import type { NodeName } from '../../plan/types.ts'

export interface ListedNode {
  readonly name: NodeName
  /** Null where nobody knows on which host an agent ran. */
  readonly address: string | null
  readonly role: Role
  /** Of DC/OS; null where the node can't be asked. */
  readonly version: string | null
  readonly state: AgentStanding | 'unreachable' | 'in maintenance' | 'not registered'
  readonly leads: readonly Leads[]
  /** Of agents that are registered. */
  readonly used: Utilization | null
  /** Why a master is not active. */
  readonly reason?: string
}
