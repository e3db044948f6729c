// Formats the table of `frameworks list`.

import { formatBytes, formatCount, formatShortList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { defaultWrapColumns, wrapText } from '../../base/text/wrap.ts'
import { getPersistentVolumeId } from '../../clients/mesos/reservations.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DiscoveredFrameworks } from './discover-frameworks.ts'
import type { Reservation } from './reservation-owners.ts'
import { type FrameworkSummary, type ReservedOnAgent, sumByAgent } from './summarize-frameworks.ts'
import type { ServiceZnodeSummary } from './znodes.ts'

export const listSuggestion = suggest`see all frameworks:  dcosctl frameworks list`

export function formatFrameworkList(
  { frameworks, reservations, agentsAway, znodes: znodeScan }: DiscoveredFrameworks,
  useColours: boolean,
): string {
  const shown = frameworks.filter(framework => framework.state !== 'removed' || hasReservationsOrZnodes(framework))
  const hiddenRowCount = frameworks.length - shown.length
  const unowned = reservations.filter(({ owner }) => owner === undefined)
  const tableRows = shown.map(framework => [
    framework.name,
    framework.state,
    String(framework.tasks),
    formatReserved(framework.reservations),
    framework.znodes ? formatServiceZnodeSummary(framework.znodes) : '-',
  ])
  const footerNotes = omitFalse<Suggestion>(
    hiddenRowCount > 0 && `Not shown: ${formatCount(hiddenRowCount, 'removed framework')} that left nothing behind.`,
    agentsAway > 0 && `${formatCount(agentsAway, 'agent')} can't be reached now. Reservations there are not included.`,
    znodeScan.unreadable.length > 0 &&
      `Not included, because zookeeper.auth in the cluster file gives no access: ${formatShortList(znodeScan.unreadable)}.`,
    shown.some(({ state }) => state === 'unknown') &&
      'unknown: Mesos does not know the framework. It was removed, or its scheduler is down and may come back.',
    shown.some(framework => framework.state !== 'registered' && hasReservationsOrZnodes(framework)) &&
      suggest`Free what a removed framework left behind:  dcosctl frameworks cleanup NAME`,
    unowned.length > 0 && suggest`Also free such a volume:  dcosctl frameworks cleanup NAME --volume ID`,
  )
  const tableText =
    tableRows.length > 0
      ? formatTable(['framework', 'state', 'tasks', 'reserved', 'in ZooKeeper'], tableRows, [20, 10, 5, 19], useColours)
      : 'There are no frameworks.'
  return [
    tableText,
    ...(unowned.length > 0 ? ['', ...describeDoubtful(unowned)] : []).flatMap(line =>
      wrapText(line, defaultWrapColumns),
    ),
    ...(footerNotes.length > 0 ? [''] : []),
    ...footerNotes.flatMap(footerNote => wrapText(String(footerNote), defaultWrapColumns)),
  ].join('\n')
}

const hasReservationsOrZnodes = ({ reservations, znodes: znodeSummary }: FrameworkSummary): boolean =>
  reservations.length > 0 || znodeSummary !== null

/** Lists reservations whose owner is unclear, with the ids of their volumes. */
export const describeDoubtful = (doubtful: readonly Reservation[]): readonly string[] =>
  [...Map.groupBy(doubtful, ({ role }) => role)].flatMap(([role, reserved]) => [
    `dcosctl can't tell who made these reservations in the role ${role}: ${formatReserved(sumByAgent(reserved))}.`,
    ...reserved.flatMap(({ resource, hostname }) => {
      const id = getPersistentVolumeId(resource)
      return id === undefined
        ? []
        : `  ${id} on ${hostname}, mounted as ${resource.disk?.volume?.container_path ?? '?'}`
    }),
  ])

export function formatReserved(reservations: readonly ReservedOnAgent[]): string {
  if (reservations.length === 0) return '-'
  const volumes = reservations.flatMap(agentReservations => agentReservations.volumes)
  const agentCountText = `on ${formatCount(reservations.length, 'agent')}`
  return volumes.length === 0 ? agentCountText : `${agentCountText}, ${formatVolumeCountAndSize(volumes)}`
}

export const formatVolumeCountAndSize = (volumes: readonly { readonly mib: number }[]): string =>
  `${formatCount(volumes.length, 'volume')} (${formatBytes(volumes.reduce((totalMib, { mib }) => totalMib + mib, 0) * 1024 * 1024)})`

export const formatServiceZnodeSummary = ({ znodes: znodeCount, bytes, changed }: ServiceZnodeSummary): string =>
  `${formatCount(znodeCount, 'znode')}, ${formatBytes(bytes)}, last changed ${changed.slice(0, 10)}`
