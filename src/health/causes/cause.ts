// Types and helpers for diagnosis rules: the evidence they receive and the causes they return.

import type { NodeDiagnostics, SystemdUnitDiagnostics } from '../../cluster/dcos/node-diagnostics.ts'
import type { MemberComparisonResult } from '../../cluster/discovery/compare-members.ts'
import type { NodeName } from '../../plan/types.ts'
import type { LastBackupRecord } from '../../runs/backup-command/record.ts'
import {
  type ClusterQueryResults,
  type DiagnosedCause,
  getQueryValueIfAnswered,
  type QueryResult,
  type Symptom,
} from '../cluster-status.ts'
import type { RunningStepsAndOutdatedAgents } from '../steps-and-outdated-agents.ts'

/** Evidence from one node. `ahead` is the minimum and maximum number of seconds that its clock is ahead of ours. */
export type NodeEvidenceWithClockOffset = NodeDiagnostics & { readonly ahead?: readonly [number, number] }

export interface ClusterEvidence extends ClusterQueryResults {
  /** Evidence from the masters, and from the agents that were inspected. */
  readonly nodes: ReadonlyMap<NodeName, QueryResult<NodeEvidenceWithClockOffset>>
  /** A one-sentence description of the run that holds the lock, and suggested next steps. */
  readonly run: Pick<DiagnosedCause, 'says' | 'next'> | undefined
  /** The name of the run that holds the lock, if a process is still executing it. */
  readonly followed?: string | undefined
  readonly steps?: RunningStepsAndOutdatedAgents['steps']
  readonly behind?: RunningStepsAndOutdatedAgents['behind'] | undefined
  readonly here: {
    readonly host: string
    /** The schedule of backups in the cluster file. */
    readonly cron: string | undefined
    readonly hasStore: boolean
  }
  /** The number of znodes in ZooKeeper. */
  readonly znodes?: number | undefined
  readonly zxid?: string | undefined
  /** The znode counts of ZooKeeper's members, compared with each other. */
  readonly compared?: MemberComparisonResult | undefined
  /** The outcome of the last backup on this host. */
  readonly lastTry?: LastBackupRecord['ended'] | undefined
  readonly now: Date
}

export type CauseFoundByRule = Pick<DiagnosedCause, 'says' | 'next'> &
  Partial<Pick<DiagnosedCause, 'nodes' | 'explains'>>

export interface DiagnosisRule {
  readonly id: string
  /** Returns the causes that this rule detects. `open` holds the symptoms that no earlier rule has explained. */
  find(evidence: ClusterEvidence, open: ReadonlySet<Symptom>): readonly CauseFoundByRule[]
}

export const listInspectedNodes = ({
  nodes,
}: ClusterEvidence): readonly (NodeEvidenceWithClockOffset & { readonly node: NodeName })[] =>
  [...nodes].flatMap(([node, answer]) => ('value' in answer ? [{ ...answer.value, node }] : []))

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
  readonly who: string
}

/** Returns the systemd units of services whose symptoms are not explained yet. */
export const findUnhealthyUnits = (evidence: ClusterEvidence, open: ReadonlySet<Symptom>): readonly UnhealthyUnit[] =>
  listInspectedNodes(evidence).flatMap(({ node, units }) =>
    units.flatMap(unit => {
      const [kind, name] = services[unit.service]
      const symptom: Symptom = `${kind}:${node}`
      return open.has(symptom) ? [{ ...unit, node, symptom, who: `${name} on ${node}` }] : []
    }),
  )

/** True if a majority of ZooKeeper's servers is known to be serving. */
export const isZookeeperMajorityServing = ({ masters }: ClusterQueryResults): boolean =>
  masters.filter(({ zookeeper }) => getQueryValueIfAnswered(zookeeper) !== undefined).length > masters.length / 2

/** Formats a time like `2026-11-20 02:10 UTC`. */
export const formatUtcMinute = (at: string | number): string =>
  Number.isNaN(new Date(at).getTime())
    ? 'an unknown time'
    : `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`

export const formatRestartServiceCommand = (node: NodeName, service: SystemdUnitDiagnostics['service']): string =>
  `dcosctl node restart ${node} --service ${services[service][0]}`
