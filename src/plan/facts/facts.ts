// The facts that discovery collects about a cluster. Runbooks get only these and their options.

import type { BackupSourceService, OmissionKind } from '../backup-objects.ts'
import type { AppTaskCountBaseline } from '../checks.ts'
import type { NodeName } from '../types.ts'
import type { AgentStatus } from './agent-status.ts'
import type { ScheduledReboot } from './scheduled-reboot.ts'

/** The services that elect a leader among the masters, each independently. */
export type ServiceWithLeader = 'zookeeper' | 'mesos' | 'marathon'

interface NodeFacts {
  readonly name: NodeName
  /** The DC/OS version, or undefined if a package swap was interrupted. */
  readonly version: string | undefined
}

export interface MasterFacts extends NodeFacts {
  readonly leads: readonly ServiceWithLeader[]
  readonly reboots?: readonly ScheduledReboot[]
}

export interface AgentFacts extends NodeFacts {
  readonly address: string
  readonly id: string
  readonly state: AgentStatus
}

/** Parts of DC/OS that a cluster may lack. */
export type OptionalComponent = Exclude<BackupSourceService, 'mesos' | 'marathon'>

/** A component that a backup does not contain, and the reason. */
export interface ComponentAbsentFromBackup {
  readonly what: string
  readonly why: string
  /** Without one, its copy has failed. */
  readonly kind?: OmissionKind
}

export interface OptionalComponentSources {
  /** The node to read each component from. Components that this cluster lacks have no entry. */
  readonly from: { readonly [W in OptionalComponent]?: NodeName }
  readonly absent: readonly ComponentAbsentFromBackup[]
}

export type ClusterFactsWithoutAgents = Omit<ClusterFacts, 'agents'>

export interface ClusterFacts {
  readonly cluster: { readonly name: string; readonly id: string }
  /** The masters, in the order of the cluster file. */
  readonly masters: readonly MasterFacts[]
  /** The agents, sorted by name. */
  readonly agents: readonly AgentFacts[]
  readonly marathon: {
    readonly frameworkId: string | null
    readonly apps: readonly AppTaskCountBaseline[]
    /** The packages installed from the DC/OS catalog, such as `kafka 2.10.0-5.0.0`. */
    readonly packages: readonly string[]
  }
  readonly holds: OptionalComponentSources
}

export interface EnsembleBackupSources extends Pick<ClusterFacts, 'cluster'> {
  /** The best member to back up from. `orElse` lists the others that can be copied, best first. */
  readonly from: NodeName
  readonly orElse: readonly NodeName[]
  /** The members that are in the quorum, and can't be copied. */
  readonly uncopyableMembers?: readonly NodeName[]
  readonly unavailable: readonly UnavailableMaster[]
}

export interface UnavailableMaster {
  readonly name: NodeName
  readonly reason: string
  /** True if SSH works, so that the master's files can be copied. */
  readonly isReached: boolean
  /** True if the master's ZooKeeper is in the quorum. */
  readonly isInQuorum: boolean
}
