// Formats the text page of `dcosctl status`.

import { withoutLineBreaks } from '../base/line-breaks.ts'
import { foldLine, textColumns } from '../base/text/wrap.ts'
import { table } from '../cli/table.ts'
import { sayLostLogs } from '../cluster/discovery/lost-logs.ts'
import { paragraph, sayNightly } from './backup-status.ts'
import { causeLines } from './causes/say-causes.ts'
import type { Answer, ClusterStatus } from './cluster-status.ts'
import { masterTroubles, type Said, sayAgents, sayApps, sayChecks, sayOr, sayQuorum } from './status-words.ts'
import { formatBackupParagraph, sayStores } from './store-status.ts'

/** A group of lines on the status page that is shortened as a unit. */
export interface StatusBlock {
  readonly lines: readonly string[]
  /** The minimum number of lines to keep when space is short. */
  readonly least: number
}

export const statusPage = (status: ClusterStatus, now: Date): string =>
  statusBlocks(status, now, [`${status.cluster.name} (${status.cluster.id})`, ''])
    .flatMap(({ lines }) => lines)
    .join('\n')

/**
 * Returns the page as blocks, wrapped at `textColumns`: problems and suggestions first, then the heading and the rest.
 */
export function statusBlocks(
  status: ClusterStatus,
  now: Date,
  heading: readonly string[] = [],
): readonly StatusBlock[] {
  const { masters, lostLogs, agents, apps, lock, nightly, checks, causes, next } = status
  const rows = masters.map(({ name, address, version, zookeeper, mesos, marathon }) => [
    ...[name, address, cell(version), cell(zookeeper), cell(mesos), cellNow(marathon)],
  ])
  const head = ['master', 'address', 'DC/OS', 'ZooKeeper', 'Mesos', 'Marathon']
  const say = <T>(name: string, value: Answer<T>, words: (value: T) => Said): StatusBlock =>
    shrinking(paragraph(name, sayOr(value, words, now)))
  const blocks = [
    shrinking(causeLines(causes).slice(0, -1)),
    ...nextBlocks(next),
    fixed([...(causes.length + next.length > 0 ? [''] : []), ...heading]),
    fixed(table(head, rows, [10, 16, 9, 11, 20], false).split('\n')),
    shrinking(masterTroubles(masters, now, causes).map(trouble => `  ${trouble}`)),
    fixed(['']),
    shrinking(paragraph('Quorum', sayQuorum(masters))),
    ...(lostLogs.length > 0 ? [shrinking(paragraph('Mesos', [sayLostLogs(lostLogs)]))] : []),
    say('Agents', agents, sayAgents),
    say('Apps', apps, sayApps),
    say('Run', lock, held => [held ?? 'none']),
    shrinking(paragraph('Backup', formatBackupParagraph(status, now))),
    shrinking(paragraph('Stores', sayStores(status.stores, now))),
    say('Nightly', nightly, sayNightly),
    ...(checks ? [say('Checks', checks, checked => sayChecks(checked, now))] : []),
  ]
  return blocks.map(({ lines, least }) => ({ lines: lines.flatMap(line => foldLine(line)), least }))
}

const fixed = (lines: readonly string[]): StatusBlock => ({ lines, least: lines.length })
const shrinking = (lines: readonly string[]): StatusBlock => ({ lines, least: Math.min(1, lines.length) })

const cell = (value: Answer<string>): string =>
  'value' in value || value.isDown || !value.last ? cellNow(value) : `${value.last.value} ?`

export const cellNow = (value: Answer<string>): string => ('value' in value ? value.value : value.isDown ? 'down' : '?')

/** Formats suggestions the same way as errors do, so that people recognize them. */
const nextBlocks = (next: readonly string[]): readonly StatusBlock[] =>
  next.length > 0 ? [fixed(['Try this:']), { lines: next.map(each => `  * ${withoutLineBreaks(each)}`), least: 2 }] : []

/** Fits the page into `height` lines by cutting the ends off the longest blocks. */
export function fitted(blocks: readonly StatusBlock[], height: number): readonly string[] {
  const shown = blocks.map(({ lines, least }) => ({ lines: [...lines], least }))
  let over = shown.reduce((sum, { lines }) => sum + lines.length, 0) - height
  for (; over > 0; over--) {
    const [longest] = shown.filter(({ lines, least }) => lines.length > least).toSorted(byLength)
    if (!longest) break
    longest.lines.pop()
    longest.lines.push(cut(longest.lines.pop() ?? ''))
  }
  return shown.flatMap(({ lines }) => lines).slice(0, height)
}

const byLength = (a: StatusBlock, b: StatusBlock): number => b.lines.length - a.lines.length

const cut = (line: string): string => (line.endsWith(' …') ? line : `${line.slice(0, textColumns - 2)} …`)
