// What `dcosctl status` knows of a cluster.

import type { StoreState } from '../backup/copy/store-states.ts'
import type { MasterHealth } from '../clients/mesos/master.ts'
import type { RefusedAgent } from '../cluster/discovery/refused-agents.ts'
import type { UnreachableAgent } from '../cluster/discovery/unreachable-agents.ts'
import type { AgentStanding } from '../plan/facts/agent-standing.ts'
import type { Leads } from '../plan/facts/facts.ts'
import type { NodeName } from '../plan/types.ts'
import type { BackupStatus, Nightly } from './backup-status.ts'
import type { StuckDeployment } from './stuck-deployments.ts'

/** What was asked, or why it is not known now, with what was known before. */
export type Answer<T> =
  | { readonly value: T }
  | {
      readonly trouble: string
      /** That is sure. Otherwise it may be well, and only nobody can ask it. */
      readonly isDown?: true
      readonly remedy?: string
      /** It may still come. */
      readonly isPending?: true
      /** The service took the question, and gave no answer. */
      readonly isSilent?: true
      /** A ZooKeeper server that runs, and only lacks the others. */
      readonly lacksQuorum?: true
      /** What to do, if the login or sudo failed. */
      readonly noLogin?: readonly string[]
      readonly last?: { readonly value: T; readonly at: Date }
    }

/** What is known now. */
export const knownNow = <T>(answer: Answer<T>): T | undefined => ('value' in answer ? answer.value : undefined)

export interface MasterRow {
  readonly name: NodeName
  readonly address: string
  readonly version: Answer<string>
  readonly leads: readonly Leads[]
  readonly zookeeper: Answer<string>
  readonly mesos: Answer<string>
  /** `leader` or `standby`. */
  readonly marathon: Answer<string>
}

export interface Agents {
  readonly active: number
  readonly inactive: readonly NodeName[]
  /** Of those, the ones that are active under another id. */
  readonly twice?: readonly NodeName[]
  /** Drained or deactivated by somebody. */
  readonly deactivated: readonly { readonly name: NodeName; readonly standing: AgentStanding }[]
  /** Those that Mesos has given up, and the ids of agents whose disk was wiped. */
  readonly unreachable: readonly UnreachableAgent[]
  /** Why Mesos refuses agents that run, a sentence for each. */
  readonly refused?: readonly string[]
  /** The same, with what helps. */
  readonly refusals?: readonly RefusedAgent[]
  /** How many run which version of Mesos. */
  readonly mesos: Readonly<Record<string, number>>
  readonly used: MasterHealth['used']
}

export interface Apps {
  readonly all: number
  readonly pods: number
  /** Apps and pods. */
  readonly unhealthy: readonly string[]
  /** Deployments in progress, and the apps and pods that they change. */
  readonly deploying: { readonly deployments: number; readonly apps: readonly string[] }
  readonly stuck?: readonly StuckDeployment[]
}

/** How many checks there are, and what those saw that failed or got no answer. */
export interface CheckedHealth {
  readonly at: Date
  readonly all: number
  readonly failed: readonly { readonly id: string; readonly saw: string; readonly unknown?: true }[]
}

/** Something that is not as it should be: on one node, or of the whole cluster. */
export type Symptom = `${'login' | 'zookeeper' | 'mesos' | 'marathon' | 'agent'}:${NodeName}` | 'agents' | 'apps'

export interface Cause {
  /** Its row in the table of `causes/`. */
  readonly id: string
  /** Those that have the fault. */
  readonly nodes: readonly NodeName[]
  readonly says: string
  readonly next: readonly string[]
  readonly explains: readonly Symptom[]
}

export interface ClusterAnswers {
  readonly cluster: { readonly name: string; readonly id: string }
  readonly masters: readonly MasterRow[]
  /** Masters without a replicated log, if too many lack it to recover by themselves. */
  readonly lostLogs: readonly NodeName[]
  readonly agents: Answer<Agents>
  readonly apps: Answer<Apps>
  /** Which run holds the lock on the cluster. */
  readonly lock: Answer<string | null>
  /** Of the main store. */
  readonly backup: Answer<BackupStatus>
  readonly stores?: Answer<readonly StoreState[]>
  /** Whether backups are scheduled on this host. */
  readonly nightly: Answer<Nightly>
}

export interface ClusterStatus extends ClusterAnswers {
  /** Worst first. */
  readonly causes: readonly Cause[]
  /** Only of a page that is left open: `dcosctl check` asks them too. */
  readonly checks?: Answer<CheckedHealth>
  /** What to type next; nothing when all is healthy. */
  readonly next: readonly string[]
}

/** Part of the `mesos` of a master in `status --json`, whose values are released. */
export const notRecovered = 'not recovered'
