// Formats the table of `frameworks list`.

import { sayBytes } from '../../base/text/bytes.ts'
import { counted, listSome } from '../../base/text/list-some.ts'
import { textColumns, wrap } from '../../base/text/wrap.ts'
import { table } from '../../cli/table.ts'
import { notes } from '../../plan/words.ts'
import type { Framework, ReservedOnAgent } from './left-behind.ts'
import type { FrameworksSeen } from './survey-frameworks.ts'
import type { ServiceZnodes } from './znodes.ts'

export function frameworksText({ frameworks, agentsAway, znodes }: FrameworksSeen, colours: boolean): string {
  const shown = frameworks.filter(each => each.state !== 'removed' || hasLeftovers(each))
  const clean = frameworks.length - shown.length
  const rows = shown.map(each => [
    each.name,
    each.state,
    String(each.tasks),
    sayReserved(each.reservations),
    each.znodes ? sayZnodes(each.znodes) : '-',
  ])
  const below = notes(
    clean > 0 && `Not shown: ${counted(clean, 'removed framework')} that left nothing behind.`,
    agentsAway > 0 && `${counted(agentsAway, 'agent')} can't be reached now. Reservations there are not included.`,
    znodes.unreadable.length > 0 &&
      `Not included, because zookeeper.auth in the cluster file gives no access: ${listSome(znodes.unreadable)}.`,
    shown.some(({ state }) => state === 'unknown') &&
      'unknown: Mesos does not know the framework. It was removed, or its scheduler is down and may come back.',
    shown.some(each => each.state !== 'registered' && hasLeftovers(each)) &&
      'Free what a removed framework left behind:  dcosctl frameworks cleanup NAME',
  )
  const lines =
    rows.length > 0
      ? table(['framework', 'state', 'tasks', 'reserved', 'in ZooKeeper'], rows, [20, 10, 5, 19], colours)
      : 'There are no frameworks.'
  return [lines, ...(below.length > 0 ? [''] : []), ...below.flatMap(note => wrap(note, textColumns))].join('\n')
}

export const hasLeftovers = ({ reservations, znodes }: Framework): boolean => reservations.length > 0 || znodes !== null

function sayReserved(reservations: readonly ReservedOnAgent[]): string {
  if (reservations.length === 0) return '-'
  const volumes = reservations.flatMap(each => each.volumes)
  const agents = `on ${counted(reservations.length, 'agent')}`
  return volumes.length === 0 ? agents : `${agents}, ${sayVolumes(volumes)}`
}

export const sayVolumes = (volumes: readonly { readonly mib: number }[]): string =>
  `${counted(volumes.length, 'volume')} (${sayBytes(volumes.reduce((sum, { mib }) => sum + mib, 0) * 1024 * 1024)})`

export const sayZnodes = ({ znodes, bytes, changed }: ServiceZnodes): string =>
  `${counted(znodes, 'znode')}, ${sayBytes(bytes)}, last changed ${changed.slice(0, 10)}`
