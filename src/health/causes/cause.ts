// What a row of the table of causes gets, and what it finds.

import type { NodeEvidence, UnitEvidence } from '../../cluster/dcos/node-evidence.ts'
import type { ComparedMembers } from '../../cluster/discovery/compare-members.ts'
import type { NodeName } from '../../plan/types.ts'
import type { LastBackup } from '../../runs/backup/record.ts'
import { type Answer, type Cause, type ClusterAnswers, knownNow, type Symptom } from '../cluster-status.ts'
import type { Leftovers } from '../leftovers.ts'

/** `ahead`: by how many seconds its clock is ahead of ours, at least and at most. */
export type LookedAt = NodeEvidence & { readonly ahead?: readonly [number, number] }

export interface ClusterEvidence extends ClusterAnswers {
  /** The masters, and the agents that were looked at. */
  readonly nodes: ReadonlyMap<NodeName, Answer<LookedAt>>
  /** The run that holds the lock, in a sentence, and what to do about it. */
  readonly run: Pick<Cause, 'says' | 'next'> | undefined
  /** Its name, if a process works on it. */
  readonly followed?: string | undefined
  readonly steps?: Leftovers['steps']
  readonly behind?: Leftovers['behind'] | undefined
  readonly here: {
    readonly host: string
    /** The schedule of backups in the cluster file. */
    readonly cron: string | undefined
    readonly hasStore: boolean
  }
  /** How many ZooKeeper has. */
  readonly znodes?: number | undefined
  readonly zxid?: string | undefined
  /** The numbers of znodes of its members. */
  readonly compared?: ComparedMembers | undefined
  /** How the last backup on this host ended. */
  readonly lastTry?: LastBackup['ended'] | undefined
  readonly now: Date
}

export type Found = Pick<Cause, 'says' | 'next'> & Partial<Pick<Cause, 'nodes' | 'explains'>>

export interface CauseRow {
  readonly id: string
  /** `open`: the symptoms that no row above has explained. */
  find(evidence: ClusterEvidence, open: ReadonlySet<Symptom>): readonly Found[]
}

export const lookedAt = ({ nodes }: ClusterEvidence): readonly (LookedAt & { readonly node: NodeName })[] =>
  [...nodes].flatMap(([node, answer]) => ('value' in answer ? [{ ...answer.value, node }] : []))

const services = {
  zookeeper: ['zookeeper', 'ZooKeeper'],
  mesosMaster: ['mesos', 'The Mesos master'],
  marathon: ['marathon', 'Marathon'],
  agent: ['agent', 'The Mesos agent'],
  publicAgent: ['agent', 'The Mesos agent'],
} as const

export interface Ailing extends UnitEvidence {
  readonly node: NodeName
  readonly symptom: Symptom
  /** `ZooKeeper on m2`. */
  readonly who: string
}

/** The units of services whose trouble is not explained yet. */
export const ailing = (evidence: ClusterEvidence, open: ReadonlySet<Symptom>): readonly Ailing[] =>
  lookedAt(evidence).flatMap(({ node, units }) =>
    units.flatMap(unit => {
      const [kind, name] = services[unit.service]
      const symptom: Symptom = `${kind}:${node}`
      return open.has(symptom) ? [{ ...unit, node, symptom, who: `${name} on ${node}` }] : []
    }),
  )

/** Whether a majority of ZooKeeper's servers is known to serve. */
export const zookeeperServes = ({ masters }: ClusterAnswers): boolean =>
  masters.filter(({ zookeeper }) => knownNow(zookeeper) !== undefined).length > masters.length / 2

/** `2026-11-20 02:10 UTC`. */
export const sayMoment = (at: string | number): string =>
  Number.isNaN(new Date(at).getTime())
    ? 'an unknown time'
    : `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`

export const restartCommand = (node: NodeName, service: UnitEvidence['service']): string =>
  `dcosctl node restart ${node} --service ${services[service][0]}`
