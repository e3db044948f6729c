// Formats the text page of `dcosctl status`.

import { withoutLineBreaks } from '../base/line-breaks.ts'
import { defaultWrapColumns, wrapWithoutBreakingCommand } from '../base/text/wrap.ts'
import { formatTable } from '../cli/table.ts'
import { describeLostReplicatedLogs } from '../cluster/discovery/lost-logs.ts'
import { formatLabeledParagraph, formatScheduleStatus } from './backup-status.ts'
import { formatCauseSection } from './causes/format-causes.ts'
import type { ClusterStatus, QueryResult } from './cluster-status.ts'
import {
  formatAgentsSummary,
  formatAppsSummary,
  formatChecksSummary,
  formatMasterQueryFailures,
  formatQueryResult,
  formatQuorumStatus,
  type StatusParagraphs,
} from './format-status.ts'
import { formatStatusBackupSection, formatStoreStates } from './store-status.ts'

/** A group of lines on the status page that is shortened as a unit. */
export interface StatusPageBlock {
  readonly lines: readonly string[]
  /** The minimum number of lines to keep when space is short. */
  readonly least: number
}

export const formatStatusPage = (status: ClusterStatus, now: Date): string =>
  buildStatusBlocks(status, now, [`${status.cluster.name} (${status.cluster.id})`, ''])
    .flatMap(({ lines }) => lines)
    .join('\n')

/**
 * Returns the page as blocks, wrapped at `defaultWrapColumns`: problems and suggestions first, then the heading and the rest.
 */
export function buildStatusBlocks(
  status: ClusterStatus,
  now: Date,
  heading: readonly string[] = [],
): readonly StatusPageBlock[] {
  const { masters, lostLogs, agents, apps, lock, nightly, checks, causes, next } = status
  const rows = masters.map(({ name, address, version, zookeeper, mesos, marathon }) => [
    ...[
      name,
      address,
      formatCell(version),
      formatCell(zookeeper),
      formatCell(mesos),
      formatCellWithoutStaleValue(marathon),
    ],
  ])
  const head = ['master', 'address', 'DC/OS', 'ZooKeeper', 'Mesos', 'Marathon']
  const section = <T>(name: string, value: QueryResult<T>, words: (value: T) => StatusParagraphs): StatusPageBlock =>
    shrinkableBlock(formatLabeledParagraph(name, formatQueryResult(value, words, now)))
  const blocks = [
    shrinkableBlock(formatCauseSection(causes).slice(0, -1)),
    ...suggestionBlocks(next),
    fixedBlock([...(causes.length + next.length > 0 ? [''] : []), ...heading]),
    fixedBlock(formatTable(head, rows, [10, 16, 9, 11, 20], false).split('\n')),
    shrinkableBlock(formatMasterQueryFailures(masters, now, causes).map(trouble => `  ${trouble}`)),
    fixedBlock(['']),
    shrinkableBlock(formatLabeledParagraph('Quorum', formatQuorumStatus(masters))),
    ...(lostLogs.length > 0
      ? [shrinkableBlock(formatLabeledParagraph('Mesos', [describeLostReplicatedLogs(lostLogs)]))]
      : []),
    section('Agents', agents, formatAgentsSummary),
    section('Apps', apps, formatAppsSummary),
    section('Run', lock, held => [held ?? 'none']),
    shrinkableBlock(formatLabeledParagraph('Backup', formatStatusBackupSection(status, now))),
    shrinkableBlock(formatLabeledParagraph('Stores', formatStoreStates(status.stores, now))),
    section('Nightly', nightly, formatScheduleStatus),
    ...(checks ? [section('Checks', checks, checked => formatChecksSummary(checked, now))] : []),
  ]
  return blocks.map(({ lines, least }) => ({ lines: lines.flatMap(line => wrapWithoutBreakingCommand(line)), least }))
}

const fixedBlock = (lines: readonly string[]): StatusPageBlock => ({ lines, least: lines.length })
const shrinkableBlock = (lines: readonly string[]): StatusPageBlock => ({ lines, least: Math.min(1, lines.length) })

const formatCell = (value: QueryResult<string>): string =>
  'value' in value || value.isDown || !value.last ? formatCellWithoutStaleValue(value) : `${value.last.value} ?`

export const formatCellWithoutStaleValue = (value: QueryResult<string>): string =>
  'value' in value ? value.value : value.isDown ? 'down' : '?'

/** Formats suggestions the same way as errors do, so that people recognize them. */
const suggestionBlocks = (next: readonly string[]): readonly StatusPageBlock[] =>
  next.length > 0
    ? [fixedBlock(['Try this:']), { lines: next.map(each => `  * ${withoutLineBreaks(each)}`), least: 2 }]
    : []

/** Fits the page into `height` lines by cutting the ends off the longest blocks. */
export function fitBlocksToHeight(blocks: readonly StatusPageBlock[], height: number): readonly string[] {
  const shown = blocks.map(({ lines, least }) => ({ lines: [...lines], least }))
  let over = shown.reduce((sum, { lines }) => sum + lines.length, 0) - height
  for (; over > 0; over--) {
    const [longest] = shown.filter(({ lines, least }) => lines.length > least).toSorted(byLength)
    if (!longest) break
    longest.lines.pop()
    longest.lines.push(addEllipsis(longest.lines.pop() ?? ''))
  }
  return shown.flatMap(({ lines }) => lines).slice(0, height)
}

const byLength = (a: StatusPageBlock, b: StatusPageBlock): number => b.lines.length - a.lines.length

const addEllipsis = (line: string): string =>
  line.endsWith(' …') ? line : `${line.slice(0, defaultWrapColumns - 2)} …`
