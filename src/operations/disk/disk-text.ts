// Formats the table of `dcosctl disk`.

import { formatRoughDuration } from '../../base/text/durations.ts'
import { formatBytes, formatCount } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { colourize } from '../../base/text/terminal.ts'
import { defaultWrapColumns, wrapText } from '../../base/text/wrap.ts'
import { keptMemberSnapshotCount } from './member-files.ts'
import { describeRefusal } from './refusals.ts'
import type { DiskReport, ReportedDisk } from './report-disks.ts'

const maxShown = 20
/** The used share from which a disk is shown in red. */
const nearlyFullRatio = 0.9

/** Returns the used share of a disk, rounded to whole percent as it is displayed. */
const usedShare = ({ bytes: totalBytes, free }: ReportedDisk): number =>
  totalBytes === 0 ? 0 : Math.round((1 - free / totalBytes) * 100) / 100

/** Formats the report with the fullest disks first, and each disk's biggest consumers. */
export function formatDiskReport(
  { disks: allDisks, deletable, refused = [], hasHistory }: DiskReport,
  useColours: boolean,
  isEnsemble = false,
): string {
  const sortedDisks = allDisks.toSorted((a, b) => usedShare(b) - usedShare(a))
  const tableRows = sortedDisks.slice(0, maxShown).map(disk => {
    const usedPercentText = `${Math.round(usedShare(disk) * 100)}%`
    return [
      disk.node,
      disk.mount,
      usedShare(disk) >= nearlyFullRatio ? colourize.red(usedPercentText, useColours) : usedPercentText,
      formatBytes(disk.free),
      formatTimeUntilFull(disk.fullIn),
      formatTopUses(disk),
    ]
  })
  const hidden = allDisks.length - tableRows.length
  const deletableBytes = deletable.reduce((totalBytes, deletableEntry) => totalBytes + deletableEntry.bytes, 0)
  const prunableNodes = [...new Set(deletable.map(({ node }) => node))]
  const footerNotes = [
    ...(hidden > 0 ? [`Not shown: ${formatCount(hidden, 'disk')} with more free space. --json lists all.`] : []),
    ...(hasHistory
      ? []
      : [
          "dcosctl can't tell yet how soon a disk is full: it needs free space that was recorded on this host more than an hour ago.",
          suggest`Record the free space now, and again from time to time:  dcosctl check --record`,
        ]),
    ...refused.map(describeRefusal),
    deletable.length > 0
      ? suggest`Up to ${formatBytes(deletableBytes)} on ${formatCount(prunableNodes.length, 'node')} can be deleted:  dcosctl disk ${prunableNodes.length === 1 ? prunableNodes : []} --prune --plan`
      : describeNothingToDelete(isEnsemble),
  ]
  const headerRow = ['node', 'disk', 'used', 'free', 'full in', 'filled by']
  return [
    formatTable(headerRow, tableRows, [15, 12, 4, 9, 7], useColours),
    '',
    ...footerNotes.flatMap(footerNote => wrapText(String(footerNote), defaultWrapColumns)),
  ].join('\n')
}

export const describeNothingToDelete = (isEnsemble: boolean): string =>
  isEnsemble
    ? `Nothing can be deleted. Each member keeps its newest ${keptMemberSnapshotCount} snapshots and their logs.`
    : 'Nothing can be deleted. The limits are under `disk` in the cluster file.'

function formatTimeUntilFull(secondsUntilFull: ReportedDisk['fullIn']): string {
  if (secondsUntilFull === undefined) return '?'
  if (secondsUntilFull === null) return '-'
  const days = Math.floor(secondsUntilFull / 86_400)
  return days >= 2 ? `${days > 365 ? '>365' : days} days` : formatRoughDuration(secondsUntilFull)
}

const formatTopUses = ({ uses }: ReportedDisk): string =>
  uses
    .filter(({ bytes }) => bytes !== 0)
    .slice(0, 3)
    .map(({ what, bytes }) => `${what} ${bytes === null ? '(too many files to measure)' : formatBytes(bytes)}`)
    .join(', ') || '-'
