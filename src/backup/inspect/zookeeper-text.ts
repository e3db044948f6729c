// Formats the summary that `inspect zookeeper` prints.

import { formatBytes } from '../../base/text/bytes.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { describeNonDcosZnodes } from '../../cluster/dcos/znodes.ts'
import { type DamageNote, formatHex } from '../../formats/zookeeper/damage.ts'
import type { InspectedZookeeperState, ZookeeperInspection } from '../../formats/zookeeper/inspect.ts'
import { alignColumns } from './columns.ts'
import type { ZnodeSizeStats, ZnodeTreeStats } from './sizes.ts'

export const formatInspectionNote = ({ file, offset, expected, saw }: DamageNote): string =>
  toPrintableLine(`${file}, byte ${offset}: expected ${expected}, saw ${saw}`)

function noteLines(notes: readonly DamageNote[]): readonly string[] {
  return notes.length === 0 ? [] : ['', 'Noted:', ...notes.map(note => `  ${formatInspectionNote(note)}`)]
}

export function formatInspectionHeader(path: string, inspection: ZookeeperInspection): readonly string[] {
  const { claim, notes } = inspection
  if (claim === 'none') {
    return [`${path}: the data can't be verified`, `because ${toPrintableLine(inspection.reason)}`, ...noteLines(notes)]
  }
  const { zxid, state, base, transactions, firstTransaction } = inspection
  const { znodes, ephemerals, dataBytes } = state.totals
  const claims = {
    exact: `exact at ${formatHex(zxid)}`,
    'up-to-damage': `complete only up to ${formatHex(zxid)}; what came later is lost`,
    unproven: `not exact; its newest change is ${formatHex(zxid)}`,
  }
  const replayed =
    firstTransaction === undefined
      ? 'no transaction behind it'
      : `${transactions} transactions from ${formatHex(firstTransaction)} on`
  return [
    `${path}: ${claims[claim]}`,
    `${znodes} znodes (${ephemerals} ephemeral), ${formatBytes(dataBytes)} of data, ${state.tree.sessions.size} sessions`,
    `from ${base ?? 'the first transaction on, without a snapshot'} and ${replayed}`,
    ...noteLines(notes),
  ]
}

export function formatZookeeperSummary(
  path: string,
  inspection: InspectedZookeeperState,
  { subtrees }: ZnodeTreeStats,
): string {
  const rows = subtrees.map(each => [String(each.znodes), formatBytes(each.bytes), toPrintableLine(each.path)])
  return [
    ...formatInspectionHeader(path, inspection),
    '',
    ...alignColumns([['znodes', 'data', 'subtree'], ...rows], 2),
  ].join('\n')
}

export function formatZnodeStats(
  path: string,
  inspection: InspectedZookeeperState,
  stats: ZnodeTreeStats,
  describeForeign = describeNonDcosZnodes,
): string {
  const row = (sizes: ZnodeSizeStats, name: string) => {
    const { znodes, bytes, min, mean, p99, max, withoutAcl } = sizes
    return [...[znodes, bytes, min, mean, p99, max, withoutAcl].map(String), toPrintableLine(name)]
  }
  const head = ['znodes', 'bytes', 'min', 'mean', 'p99', 'max', 'no ACL', 'subtree']
  const rows = [...stats.subtrees.map(subtree => row(subtree, subtree.path)), row(stats.whole, 'all')]
  const { znodes, withoutAcl } = stats.whole
  return [
    ...formatInspectionHeader(path, inspection),
    '',
    ...alignColumns([head, ...rows], 7),
    '',
    `Without ACL (world:anyone:cdrwa): ${withoutAcl} of ${znodes} znodes.`,
    ...describeForeign(stats.foreign),
  ].join('\n')
}
