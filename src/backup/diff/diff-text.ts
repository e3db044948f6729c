// Formats the differences between two snapshots of a cluster.

import { oneLine } from '../../base/text/one-line.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { hex } from '../../formats/zookeeper/damage.ts'
import type { ZnodeDifference } from '../../formats/zookeeper/diff-states.ts'
import { columns } from '../inspect/columns.ts'
import type { OpenedSnapshot } from './opened-snapshot.ts'
import { type FieldChange, notCompared, type ResourceChange } from './resources.ts'
import { type SubtreeChanges, totalOf } from './znode-summary.ts'

export interface DiffReport {
  readonly before: OpenedSnapshot
  readonly after: OpenedSnapshot
  readonly changes: readonly ResourceChange[]
  /** False if only a ZooKeeper path is compared. */
  readonly hasResources: boolean
  readonly groups: readonly SubtreeChanges[]
  readonly separate: readonly SubtreeChanges[]
  readonly stat: boolean
  readonly mostResources: number
}

export function diffText(report: DiffReport): string {
  const { before, after, hasResources } = report
  const alone = hasResources ? notCompared(before.resources, after.resources) : []
  return [
    `From ${before.says}`,
    `to   ${after.says}`,
    '',
    ...(hasResources ? changedResources(report) : []),
    ...(alone.length > 0 ? [`Not compared, because only one side has them: ${alone.join(', ')}.`] : []),
    ...zookeeperLines(report),
  ].join('\n')
}

const signs = { added: '+', removed: '-', changed: '~' } as const

const changedResources = ({ changes, mostResources, before }: DiffReport): readonly string[] =>
  changes.length === 0
    ? [`No difference in ${before.resources.map(({ kind }) => kind).join(', ')}.`]
    : resourceLines(changes, mostResources)

/** Formats the changes, grouped by kind, and shows a limited number of each kind. */
export function resourceLines(changes: readonly ResourceChange[], mostResources: number): readonly string[] {
  const kinds = [...new Set(changes.map(({ kind }) => kind))]
  return kinds.flatMap(kind => {
    const own = changes.filter(change => change.kind === kind)
    const more = own.length - mostResources
    return [
      `${kind}: ${counted(own)}`,
      ...own.slice(0, mostResources).map(resourceLine),
      ...(more > 0 ? [`  … and ${more} more:  --all`] : []),
    ]
  })
}

function counted(changes: readonly ResourceChange[]): string {
  const said = (['added', 'removed', 'changed'] as const).flatMap(change => {
    const count = changes.filter(each => each.change === change).length
    return count > 0 ? [`${count} ${change}`] : []
  })
  return said.join(', ')
}

function resourceLine({ name, change, fields }: ResourceChange): string {
  const what = fields.length === 0 ? '' : `: ${fields.map(sayField).join(', ')}`
  return oneLine(`  ${signs[change]} ${name}${what}`)
}

function sayField({ field, before, after }: FieldChange): string {
  const values = before === undefined ? '' : `${before} → ${after}`
  return [field, values].filter(each => each !== '').join(' ')
}

function zookeeperLines({ before, after, groups, separate, stat }: DiffReport): readonly string[] {
  const [old, now] = [before.zookeeper, after.zookeeper]
  if (!old || !now) return ['', 'ZooKeeper was not compared: one side has none of its files.']
  const head = `ZooKeeper: ${hex(old.zxid)} to ${hex(now.zxid)}, ${old.znodes} znodes and ${now.znodes}`
  const separateLines = separate.map(group => `Not counted above: ${group.subtree}: ${sayCounts(group)}.`)
  if (groups.length === 0) return ['', `${head}: no difference.`, ...separateLines]
  const title = ['created', 'deleted', 'data', 'ACL', ...(stat ? ['stat'] : []), 'subtree']
  const rows = groups.map(group => [
    ...[group.created, group.deleted, group.data, group.acl, ...(stat ? [group.stat] : [])].map(String),
    oneLine(group.subtree),
  ])
  return ['', head, ...columns([title, ...rows], title.length - 1), '', ...groups.flatMap(groupLines), ...separateLines]
}

export function groupLines(group: SubtreeChanges): readonly string[] {
  const more = totalOf(group) - group.first.length
  return [
    ...group.first.map(znodeLine),
    ...(more > 0 ? [`  … and ${more} more:  --path ${quoteIfNeeded(oneLine(group.subtree))}, or --all`] : []),
  ]
}

const znodeSigns = { created: '+', deleted: '-', data: '~', acl: '~', 'data and acl': '~', stat: '~' } as const

function znodeLine({ path, change }: ZnodeDifference): string {
  const what = change === 'created' || change === 'deleted' ? '' : `  ${change === 'acl' ? 'ACL' : change}`
  return oneLine(`  ${znodeSigns[change]} ${path}${what}`)
}

function sayCounts({ created, deleted, data, acl, stat }: SubtreeChanges): string {
  const said = [
    [created, 'created'],
    [deleted, 'deleted'],
    [data, 'with other data'],
    [acl, 'with another ACL'],
    [stat, 'with another stat'],
  ] as const
  return said
    .filter(([count]) => count > 0)
    .map(([count, what]) => `${count} ${what}`)
    .join(', ')
}
