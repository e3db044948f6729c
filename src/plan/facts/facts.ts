// What a survey found in a cluster. Runbooks get nothing else but options.

import type { Holder } from '../backup-objects.ts'
import type { AppBaseline } from '../checks.ts'
import type { NodeName } from '../types.ts'
import type { AgentStanding } from './agent-standing.ts'
import type { ScheduledReboot } from './scheduled-reboot.ts'
import type { UnavailableMaster } from './unavailable-master.ts'

/** Services whose leader can be on a master. Each has a leader of its own. */
export type Leads = 'zookeeper' | 'mesos' | 'marathon'

interface NodeFacts {
  readonly name: NodeName
  /** Undefined where a package swap was interrupted. */
  readonly version: string | undefined
}

export interface MasterFacts extends NodeFacts {
  readonly leads: readonly Leads[]
  readonly reboots?: readonly ScheduledReboot[]
}

export interface AgentFacts extends NodeFacts {
  readonly address: string
  readonly id: string
  readonly standing: AgentStanding
}

/** Parts of DC/OS that a cluster may lack. */
export type Optional = Exclude<Holder, 'mesos' | 'marathon'>

/** What a backup does not hold, and why. */
export interface Absent {
  readonly what: string
  readonly why: string
}

export interface Holdings {
  /** The node that each is read from. What this cluster lacks is missing here. */
  readonly from: { readonly [W in Optional]?: NodeName }
  readonly absent: readonly Absent[]
}

export type FactsOfMasters = Omit<Facts, 'agents'>

export interface Facts {
  readonly cluster: { readonly name: string; readonly id: string }
  /** In the order of the cluster file. */
  readonly masters: readonly MasterFacts[]
  /** By name. */
  readonly agents: readonly AgentFacts[]
  readonly marathon: {
    readonly frameworkId: string | null
    readonly apps: readonly AppBaseline[]
    /** Installed from DC/OS' catalog: `kafka 2.10.0-5.0.0`. */
    readonly packages: readonly string[]
  }
  readonly holds: Holdings
}

export interface EnsembleFacts extends Pick<Facts, 'cluster'> {
  /** The members that serve, the best source of a backup first. */
  readonly from: NodeName
  readonly orElse: readonly NodeName[]
  readonly unavailable: readonly UnavailableMaster[]
}
