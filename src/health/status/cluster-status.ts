// The types of the data that `dcosctl status` collects about a cluster.

import type { StoreHealthStatus } from '../../backup/copy/store-states.ts'
import type { ProblemWithSuggestions } from '../../base/findings.ts'
import type { Suggestion } from '../../base/text/suggestion.ts'
import type { MasterHealth } from '../../clients/mesos/master.ts'
import type { GhostTasks } from '../../cluster/discovery/marathon/ghost-tasks.ts'
import type { AppWithoutOffers } from '../../cluster/discovery/mesos/missing-offers.ts'
import type { RefusedAgent } from '../../cluster/discovery/mesos/refused-agents.ts'
import type { UnreachableAgent } from '../../cluster/discovery/mesos/unreachable-agents.ts'
import type { AgentStatus } from '../../plan/facts/agent-status.ts'
import type { ServiceWithLeader } from '../../plan/facts/facts.ts'
import type { NodeName } from '../../plan/types.ts'
import type { BackupScheduleStatus, BackupStatus } from './backup-status.ts'
import type { StuckDeployment } from './stuck-deployments.ts'

/** A query's value, or the reason it is unavailable together with the last known value. */
export type QueryResult<T> = { readonly value: T } | QueryFailure<T>

export interface QueryFailure<T> {
  readonly trouble: string
  /** True if the service is certainly down. Otherwise it may be healthy but unreachable. */
  readonly isDown?: true
  readonly suggestion?: Suggestion
  /** True if the answer may still arrive. */
  readonly isPending?: true
  /** True if the service accepted the request but didn't respond. */
  readonly isSilent?: true
  /** True if a ZooKeeper server is running but has no quorum. */
  readonly lacksQuorum?: true
  /** True if a ZooKeeper server has closed the connection without an answer. */
  readonly hangsUp?: true
  /** Suggested fixes, set if the login or sudo failed. */
  readonly noLogin?: readonly Suggestion[]
  /** Set if the machine has a new host key, no DC/OS, or another cluster id. */
  readonly isReplaced?: true
  readonly last?: { readonly value: T; readonly at: Date }
}

/** Returns the query's value, or undefined if the query failed or is pending. */
export const getQueryValueIfAnswered = <T>(queryResult: QueryResult<T>): T | undefined =>
  'value' in queryResult ? queryResult.value : undefined

/** A Mesos master's role. It is `not-recovered` until it has recovered its registrar log, or as the leader its registry. */
export type MesosMasterState =
  MasterHealth['state'] | 'leading-without-quorum' | 'leading-not-recovered' | 'standby-not-recovered'

export const isNotRecovered = (state: MesosMasterState | undefined): boolean =>
  state === 'elected-not-recovered' || state === 'leading-not-recovered' || state === 'standby-not-recovered'

export interface MasterStatusRow {
  readonly name: NodeName
  readonly address: string
  readonly version: QueryResult<string>
  readonly leads: readonly ServiceWithLeader[]
  readonly zookeeper: QueryResult<string>
  readonly mesos: QueryResult<MesosMasterState>
  readonly marathon: QueryResult<'leading' | 'standby'>
}

export interface AgentsSummary {
  readonly active: number
  readonly inactive: readonly NodeName[]
  /** Agents of the cluster file that Mesos does not list at all. */
  readonly missing?: readonly NodeName[]
  /** The `inactive` agents that Mesos also lists as active under another id. */
  readonly twice?: readonly NodeName[]
  /** Agents that an operator drained or deactivated. */
  readonly deactivated: readonly { readonly name: NodeName; readonly state: AgentStatus; readonly since?: string }[]
  /** Agents of the cluster file whose machines are down for maintenance. */
  readonly inMaintenance?: readonly NodeName[]
  /** Agents that Mesos marked unreachable, including the old ids of agents whose disk was wiped. */
  readonly unreachable: readonly UnreachableAgent[]
  /** The reasons why Mesos refuses running agents, one sentence each. */
  readonly refused?: readonly string[]
  /** The running agents that Mesos refuses, each with the reason and a suggested fix. */
  readonly refusals?: readonly RefusedAgent[]
  /** The number of agents for each Mesos version. */
  readonly mesos: Readonly<Record<string, number>>
  readonly used: MasterHealth['used']
}

export interface AppsSummary {
  readonly all: number
  readonly pods: number
  /** The ids of unhealthy apps and pods. */
  readonly unhealthy: readonly string[]
  /** Deployments in progress, and the apps and pods that they change. */
  readonly deploying: { readonly deployments: number; readonly apps: readonly string[] }
  /** The number of tasks that Marathon believes to be running. */
  readonly runningTasks?: number
  /** Those of them that Mesos does not have, if there are any. */
  readonly ghosts?: readonly GhostTasks[]
  /** The apps outside deployments that lack instances because of Mesos' allocator. */
  readonly withoutOffers?: readonly AppWithoutOffers[]
  readonly stuck?: readonly StuckDeployment[]
  /** The ids of the apps that run the scheduler of an SDK service, if there are any. */
  readonly schedulers?: readonly string[]
  /** Their services. */
  readonly services?: QueryResult<readonly SdkServiceState[]>
}

export interface SdkServiceState extends ProblemWithSuggestions {
  readonly name: string
  readonly state: 'healthy' | 'deploying' | 'unhealthy' | 'unknown'
}

/** The number of health checks, and the details of those that failed or got no answer. */
export interface HealthChecksSummary {
  readonly at: Date
  readonly all: number
  readonly failed: readonly { readonly id: string; readonly observed: string; readonly unknown?: true }[]
}

/** Identifies something that isn't working, either on one node or in the whole cluster. */
export type Symptom =
  `${'login' | 'zookeeper' | 'mesos' | 'marathon' | 'agent'}:${NodeName}` | 'agents' | 'apps' | 'frameworks'

export interface DiagnosedCause {
  /** The id of the rule in `causes/` that detected this cause. */
  readonly id: string
  /** The nodes that have the fault. */
  readonly nodes: readonly NodeName[]
  readonly message: string
  readonly next: readonly Suggestion[]
  readonly explains: readonly Symptom[]
  /** What has changed on these nodes, or differs from a healthy one. None of it is proven to be the cause. */
  readonly changes?: readonly string[]
  /** What its node, and the masters about that node, have logged in the last minutes. */
  readonly recentErrors?: readonly string[]
}

/** True if a ZooKeeper server takes writes on its own, although it should be one of several. */
export const isStandaloneAmongOthers = (zookeeperMode: QueryResult<string>, members: readonly unknown[]): boolean =>
  members.length > 1 && getQueryValueIfAnswered(zookeeperMode) === 'standalone'

export const activeRunCauseId = 'run'
export const unexplainedCauseId = 'unexplained'
export const startingCauseId = 'starting'
export const unitFailingCauseId = 'unit-failing'

/** True if the cause says why a service fails. That one is still starting says no more than the gate that waited for it. */
export const explainsFailure = ({ id: causeId, explains: explainedSymptoms }: DiagnosedCause): boolean =>
  causeId === unitFailingCauseId || (explainedSymptoms.length > 0 && causeId !== startingCauseId)

export interface ClusterQueryResults {
  readonly cluster: { readonly name: string; readonly id: string }
  readonly masters: readonly MasterStatusRow[]
  /** The masters without a replicated log. Only set if so many lack one that Mesos can't recover by itself. */
  readonly lostLogs: readonly NodeName[]
  readonly agents: QueryResult<AgentsSummary>
  readonly apps: QueryResult<AppsSummary>
  /** A description of the run that holds the cluster lock, or null. */
  readonly lock: QueryResult<string | null>
  /** The status of the backups in the main store. */
  readonly backup: QueryResult<BackupStatus>
  readonly stores?: QueryResult<readonly StoreHealthStatus[]>
  /** The backup schedule on this host, if there is one. */
  readonly nightly: QueryResult<BackupScheduleStatus>
}

export interface ClusterStatus extends ClusterQueryResults {
  /** The diagnosed causes, worst first. */
  readonly causes: readonly DiagnosedCause[]
  /** The results of the `dcosctl check` checks. Only `--watch` and `--json` have them. */
  readonly checks?: QueryResult<HealthChecksSummary>
  /** Suggested next commands; empty if everything is healthy. */
  readonly next: readonly Suggestion[]
}
