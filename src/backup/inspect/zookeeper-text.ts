// Formats the summary that `inspect zookeeper` prints.

import { sayBytes } from '../../base/text/bytes.ts'
import { oneLine } from '../../base/text/one-line.ts'
import { hex, type Note } from '../../formats/zookeeper/damage.ts'
import type { InspectedState, Inspection } from '../../formats/zookeeper/inspect.ts'
import { columns } from './columns.ts'
import type { Sizes, Stats } from './sizes.ts'

export const noteText = ({ file, offset, expected, saw }: Note): string =>
  oneLine(`${file}, byte ${offset}: expected ${expected}, saw ${saw}`)

function noteLines(notes: readonly Note[]): readonly string[] {
  return notes.length === 0 ? [] : ['', 'Noted:', ...notes.map(note => `  ${noteText(note)}`)]
}

export function headOf(path: string, inspection: Inspection): readonly string[] {
  const { claim, notes } = inspection
  if (claim === 'none') {
    return [`${path}: the data can't be verified`, `because ${oneLine(inspection.reason)}`, ...noteLines(notes)]
  }
  const { zxid, state, base, transactions, firstTransaction } = inspection
  const { znodes, ephemerals, dataBytes } = state.totals
  const replayed =
    firstTransaction === undefined
      ? 'no transaction behind it'
      : `${transactions} transactions from ${hex(firstTransaction)} on`
  return [
    `${path}: ${claim === 'exact' ? `exact at ${hex(zxid)}` : `complete only up to ${hex(zxid)}; what came later is lost`}`,
    `${znodes} znodes (${ephemerals} ephemeral), ${sayBytes(dataBytes)} of data, ${state.tree.sessions.size} sessions`,
    `from ${base ?? 'the first transaction on, without a snapshot'} and ${replayed}`,
    ...noteLines(notes),
  ]
}

export function zookeeperPage(path: string, inspection: InspectedState, { subtrees }: Stats): string {
  const rows = subtrees.map(each => [String(each.znodes), sayBytes(each.bytes), oneLine(each.path)])
  return [...headOf(path, inspection), '', ...columns([['znodes', 'data', 'subtree'], ...rows], 2)].join('\n')
}

export function statsPage(path: string, inspection: InspectedState, stats: Stats, isOfEnsemble = false): string {
  const row = (sizes: Sizes, name: string) => {
    const { znodes, bytes, min, mean, p99, max, withoutAcl } = sizes
    return [...[znodes, bytes, min, mean, p99, max, withoutAcl].map(String), oneLine(name)]
  }
  const head = ['znodes', 'bytes', 'min', 'mean', 'p99', 'max', 'no ACL', 'subtree']
  const rows = [...stats.subtrees.map(each => row(each, each.path)), row(stats.whole, 'all')]
  const { znodes, withoutAcl } = stats.whole
  const foreign =
    stats.foreign.length === 0
      ? 'Foreign top-level znodes: none.'
      : `Foreign top-level znodes (not made by DC/OS): ${stats.foreign.map(oneLine).join(', ')}`
  return [
    ...headOf(path, inspection),
    '',
    ...columns([head, ...rows], 7),
    '',
    `Without ACL (world:anyone:cdrwa): ${withoutAcl} of ${znodes} znodes.`,
    ...(isOfEnsemble ? [] : [foreign]),
  ].join('\n')
}
