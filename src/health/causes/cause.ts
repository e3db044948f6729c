// Types and helpers for diagnosis rules: the evidence they receive and the causes they return.

import type { ProblemWithSuggestions } from '../../base/findings.ts'
import { formatFullList } from '../../base/text/format.ts'
import { type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import type { TaskFailure } from '../../clients/marathon/failed-tasks.ts'
import { buildSudoExecCommand, dcosUnitPrefix } from '../../cluster/dcos/units.ts'
import type { RegisteredFrameworks } from '../../cluster/discovery/mesos/frameworks.ts'
import type { MemberComparisonResult } from '../../cluster/discovery/zookeeper/compare-members.ts'
import type { MemberFault } from '../../cluster/ensemble/member-faults.ts'
import type { NodeDiagnostics, SystemdUnitDiagnostics } from '../../cluster/host/node-diagnostics.ts'
import type { NodeName } from '../../plan/types.ts'
import type { LastBackupRecord } from '../../runs/backup-command/record.ts'
import type { CountedPart } from '../../store/loss.ts'
import type { HealthCheckResult } from '../checklist/health-check.ts'
import {
  type ClusterQueryResults,
  type DiagnosedCause,
  getQueryValueIfAnswered,
  isStandaloneAmongOthers,
  type MasterStatusRow,
  type QueryResult,
  type Symptom,
} from '../status/cluster-status.ts'
import type { RunningStepsAndOutdatedAgents } from '../status/steps-and-outdated-agents.ts'
import type { VolumeProblems } from '../volumes.ts'

/** Evidence from one node. `skewSeconds` is the least and the most by which its clock is ahead of ours. */
export type NodeEvidenceWithClockOffset = NodeDiagnostics & {
  readonly skewSeconds?: readonly [number, number]
  /** Set for a member of an ensemble. */
  readonly member?: { readonly lacksAutopurge: boolean; readonly isInContainer: boolean }
}

/** The run that holds the lock. */
export interface RunEvidence extends Pick<DiagnosedCause, 'message' | 'next'> {
  /** Set if no process executes it, so that services which fail now do so by themselves. */
  readonly pausedRun?: {
    /** The nodes on which the run may have stopped services on purpose. */
    readonly mayHaveStopped: readonly NodeName[] | 'all'
    /** Replaces `next` if a failing service was diagnosed. */
    readonly nextAfterCause: readonly Suggestion[]
  }
}

/** What is known of the hosts and of ZooKeeper, in both kinds of clusters. */
export interface HostEvidence {
  readonly masters: readonly (Pick<MasterStatusRow, 'name' | 'zookeeper'> &
    Partial<Pick<MasterStatusRow, 'version' | 'mesos' | 'marathon'>>)[]
  /** Evidence from the masters, and from the agents that were inspected. */
  readonly nodes: ReadonlyMap<NodeName, QueryResult<NodeEvidenceWithClockOffset>>
  /** The members whose settings lack their id or their peers. */
  readonly memberFaults?: ReadonlyMap<NodeName, MemberFault> | undefined
  readonly run: RunEvidence | undefined
  /** The basic health checks that fail. */
  readonly failedChecks?: readonly FailedCheck[] | undefined
  /** Set if a node has a new firewall rule that drops traffic. */
  readonly hasNewBlockingRule?: true
  readonly now: Date
}

export type FailedCheck = Pick<HealthCheckResult, 'id' | 'title' | 'observed' | 'next'>

export interface ClusterEvidence extends ClusterQueryResults, Omit<HostEvidence, 'masters'> {
  /** The last failed task of each unhealthy app. */
  readonly taskFailures?: readonly TaskFailure[] | undefined
  /** A master whose etcd says that it is not healthy. */
  readonly unhealthyEtcdNode?: NodeName | undefined
  readonly volumes?: VolumeProblems | undefined
  readonly frameworks?: RegisteredFrameworks | undefined
  /** The name of the run that holds the lock, if a process is still executing it. */
  readonly activeRunName?: string | undefined
  readonly steps?: RunningStepsAndOutdatedAgents['steps']
  readonly behind?: RunningStepsAndOutdatedAgents['behind'] | undefined
  readonly localHost: {
    readonly hostName: string
    /** The schedule of backups in the cluster file. */
    readonly backupCron: string | undefined
    readonly hasBackupStore: boolean
  }
  readonly losses?: LiveLosses | undefined
  /** The znode counts of ZooKeeper's members, compared with each other. */
  readonly memberComparison?: MemberComparisonResult | undefined
  /** The outcome of the last backup on this host. */
  readonly lastTry?: LastBackupRecord['ended'] | undefined
}

/** The sharp losses that the cluster has now. */
type LiveLosses = { readonly [P in CountedPart]?: ProblemWithSuggestions | undefined }

export type CauseFoundByRule = Pick<DiagnosedCause, 'message' | 'next'> &
  Partial<Pick<DiagnosedCause, 'nodes' | 'explains'>>

export const problemToCause = ({ suggestions, ...problem }: ProblemWithSuggestions): CauseFoundByRule => ({
  ...problem,
  next: suggestions,
})

export interface DiagnosisRule<E = ClusterEvidence> {
  readonly id: string
  /** Returns the causes that this rule detects. `openSymptoms` holds the symptoms that no earlier rule has explained. */
  readonly find: (evidence: E, openSymptoms: ReadonlySet<Symptom>) => readonly CauseFoundByRule[]
}

export const listInspectedNodes = ({
  nodes,
}: HostEvidence): readonly (NodeEvidenceWithClockOffset & { readonly node: NodeName })[] =>
  [...nodes].flatMap(([node, evidenceResult]) => ('value' in evidenceResult ? [{ ...evidenceResult.value, node }] : []))

const services = {
  zookeeper: ['zookeeper', 'ZooKeeper'],
  mesosMaster: ['mesos', 'The Mesos master'],
  marathon: ['marathon', 'Marathon'],
  agent: ['agent', 'The Mesos agent'],
  publicAgent: ['agent', 'The Mesos agent'],
} as const

export interface UnhealthyUnit extends SystemdUnitDiagnostics {
  readonly node: NodeName
  readonly symptom: Symptom
  /** The service and node for messages, such as `ZooKeeper on m2`. */
  readonly label: string
}

export const formatServiceOnNodes = ({ service }: SystemdUnitDiagnostics, nodes: readonly NodeName[]): string =>
  `${services[service][1]} on ${nodes.length > 5 ? `${nodes[0]} and ${nodes.length - 1} other nodes` : formatFullList(nodes)}`

/** Returns the systemd units of services whose symptoms are not explained yet. */
export const findUnhealthyUnits = (evidence: HostEvidence, symptoms: ReadonlySet<Symptom>): readonly UnhealthyUnit[] =>
  listInspectedNodes(evidence).flatMap(({ node, units }) =>
    units.flatMap(unit => {
      const symptom: Symptom = `${services[unit.service][0]}:${node}`
      return symptoms.has(symptom) ? [{ ...unit, node, symptom, label: formatServiceOnNodes(unit, [node]) }] : []
    }),
  )

export function mayRunHaveStopped({ run }: HostEvidence, node: NodeName): boolean {
  const possiblyStoppedNodes = run?.pausedRun?.mayHaveStopped ?? []
  return possiblyStoppedNodes === 'all' || possiblyStoppedNodes.includes(node)
}

/** True if ZooKeeper is known to have a quorum. Without one, a server neither leads nor follows. */
export const hasZookeeperQuorum = ({ masters }: HostEvidence): boolean =>
  masters.some(
    ({ zookeeper: zkModeQuery }) =>
      (getQueryValueIfAnswered(zkModeQuery) ?? 'read-only') !== 'read-only' &&
      !isStandaloneAmongOthers(zkModeQuery, masters),
  )

export const isDcosUnit = ({ unit }: SystemdUnitDiagnostics): boolean => unit?.startsWith(dcosUnitPrefix) ?? false

/** @param suggestionLabel the words before the command */
export function suggestRestart(suggestionLabel: string, failedUnit: UnhealthyUnit): Suggestion {
  const { node, service: serviceKind, unit } = failedUnit
  if (failedUnit.container) return suggest`${suggestionLabel}:  dcosctl node restart ${node} --reason '…'`
  if (unit === undefined) return `${suggestionLabel} on ${node}, the way it was started there`
  // `node restart --service` leaves a stopped service alone.
  return isDcosUnit(failedUnit) && failedUnit.state !== 'stopped'
    ? suggest`${suggestionLabel}:  dcosctl node restart ${node} --service ${services[serviceKind][0]}`
    : suggest`${suggestionLabel}:  ${buildSudoExecCommand([node], shell`systemctl restart --no-block ${unit}`)}`
}

export function suggestReadingLog(
  { unit, exit }: Pick<SystemdUnitDiagnostics, 'unit' | 'exit'>,
  nodes: readonly NodeName[],
): Suggestion {
  const minutes = 5 + Math.floor((exit?.secondsAgo ?? 0) / 300) * 5
  return suggest`read its log:  dcosctl node logs ${nodes.slice(0, 5)} ${unit === undefined ? [] : ['--unit', unit]} --since ${minutes}m`
}
