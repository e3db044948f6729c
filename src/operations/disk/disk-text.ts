// Formats the table of `dcosctl disk`.

import { sayBytes } from '../../base/text/bytes.ts'
import { counted } from '../../base/text/list-some.ts'
import { paint } from '../../base/text/terminal.ts'
import { textColumns, wrap } from '../../base/text/wrap.ts'
import { sayRoughly } from '../../cli/progress/durations.ts'
import { table } from '../../cli/table.ts'
import type { DiskReport, ReportedDisk } from './report-disks.ts'

const mostShown = 20
/** The used share from which a disk is shown in red. */
const nearlyFull = 0.9

/** Returns the used share of a disk, rounded to whole percent as it is displayed. */
const usedShare = ({ bytes, free }: ReportedDisk): number =>
  bytes === 0 ? 0 : Math.round((1 - free / bytes) * 100) / 100

/** Formats the report with the fullest disks first, and each disk's biggest consumers. */
export function disksText({ disks, deletable, hasHistory }: DiskReport, colours: boolean): string {
  const fullest = disks.toSorted((a, b) => usedShare(b) - usedShare(a))
  const rows = fullest.slice(0, mostShown).map(disk => {
    const used = `${Math.round(usedShare(disk) * 100)}%`
    return [
      disk.node,
      disk.mount,
      usedShare(disk) >= nearlyFull ? paint.red(used, colours) : used,
      sayBytes(disk.free),
      sayFullIn(disk.fullIn),
      sayUses(disk),
    ]
  })
  const hidden = disks.length - rows.length
  const bytes = deletable.reduce((sum, each) => sum + each.bytes, 0)
  const nodes = new Set(deletable.map(({ node }) => node)).size
  const notes = [
    ...(hidden > 0 ? [`Not shown: ${counted(hidden, 'disk')} with more free space. --json lists all.`] : []),
    ...(hasHistory
      ? []
      : [
          "dcosctl can't tell yet how soon a disk is full: it needs free space that was recorded on this host more than an hour ago.",
          'Record the free space now, and again from time to time:  dcosctl check --record',
        ]),
    ...(deletable.length > 0
      ? [`Up to ${sayBytes(bytes)} on ${counted(nodes, 'node')} can be deleted:  dcosctl disk --prune --plan`]
      : ['Nothing can be deleted. The limits are under `disk` in the cluster file.']),
  ]
  const head = ['node', 'disk', 'used', 'free', 'full in', 'filled by']
  return [table(head, rows, [15, 12, 4, 9, 7], colours), '', ...notes.flatMap(note => wrap(note, textColumns))].join(
    '\n',
  )
}

function sayFullIn(seconds: ReportedDisk['fullIn']): string {
  if (seconds === undefined) return '?'
  if (seconds === null) return '-'
  const days = Math.floor(seconds / 86_400)
  return days >= 2 ? `${days > 365 ? '>365' : days} days` : sayRoughly(seconds)
}

const sayUses = ({ uses }: ReportedDisk): string =>
  uses
    .filter(({ bytes }) => bytes !== 0)
    .slice(0, 3)
    .map(({ what, bytes }) => `${what} ${bytes === null ? '(too many files to measure)' : sayBytes(bytes)}`)
    .join(', ') || '-'
