// The order in which masters are taken down: standbys first, leaders last.

import { listAll } from '../../base/text/list-some.ts'
import type { NodeName } from '../types.ts'
import type { Leads } from './facts.ts'

const weight: { readonly [L in Leads]: number } = { zookeeper: 1, marathon: 2, mesos: 4 }

const rank = (leads: readonly Leads[]): number => leads.reduce((sum, what) => sum + weight[what], 0)

export interface Ranked {
  readonly name: NodeName
  readonly leads: readonly Leads[]
}

export const byRank = <M extends Ranked>(masters: readonly M[]): readonly M[] =>
  masters.toSorted((a, b) => rank(a.leads) - rank(b.leads) || compareNames(a.name, b.name))

const names = { zookeeper: 'ZooKeeper', marathon: 'Marathon', mesos: 'Mesos' } as const

/** Returns text like `ZooKeeper and Mesos`. */
export const sayLeaders = (leads: readonly Leads[]): string => listAll(leads.map(what => names[what]))

/** Returns text like `leads nothing` or `leads ZooKeeper and Mesos`. */
export const sayLeads = (leads: readonly Leads[]): string => `leads ${sayLeaders(leads) || 'nothing'}`

/** Sorts a2 before a10. */
export const compareNames = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true })
