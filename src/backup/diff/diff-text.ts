// Formats the differences between two snapshots of a cluster.

import { toPrintableLine } from '../../base/text/one-line.ts'
import { shellQuoteIfNeeded } from '../../base/text/shell-quote.ts'
import { defaultWrapColumns, wrapText } from '../../base/text/wrap.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import type { ZnodeDifference } from '../../formats/zookeeper/diff-states.ts'
import { alignColumns } from '../inspect/columns.ts'
import { inexactApiCopyText } from '../objects/api-copy-as-files.ts'
import type { LoadedDiffSide } from './diff-side.ts'
import { type FieldChange, findResourceKindsOnOneSideOnly, type ResourceChange } from './resources.ts'
import { countSubtreeChanges, type SubtreeChanges } from './znode-summary.ts'

export interface DiffReport {
  readonly before: LoadedDiffSide
  readonly after: LoadedDiffSide
  readonly changes: readonly ResourceChange[]
  /** False if only a ZooKeeper path is compared. */
  readonly hasResources: boolean
  readonly groups: readonly SubtreeChanges[]
  readonly separate: readonly SubtreeChanges[]
  readonly stat: boolean
  readonly maxResources: number
}

export function formatDiffReport(report: DiffReport): string {
  const { before, after, hasResources } = report
  const oneSidedKinds = hasResources ? findResourceKindsOnOneSideOnly(before.resources, after.resources) : []
  return [
    ...describeSide('From', before),
    ...describeSide('to  ', after),
    '',
    ...(hasResources ? changedResources(report) : []),
    ...(oneSidedKinds.length > 0 ? [`Not compared, because only one side has them: ${oneSidedKinds.join(', ')}.`] : []),
    ...zookeeperLines(report),
    ...[before, after].flatMap(({ name, zookeeper }) =>
      zookeeper?.isInexact ? wrapText(`ZooKeeper of ${name} ${inexactApiCopyText}.`, defaultWrapColumns) : [],
    ),
  ].join('\n')
}

const describeSide = (directionWord: string, { label: sideLabel, signature }: LoadedDiffSide): readonly string[] => [
  `${directionWord} ${sideLabel}`,
  ...(signature === undefined ? [] : wrapText(signature, defaultWrapColumns - 5).map(line => `     ${line}`)),
]

const signs = { added: '+', removed: '-', changed: '~' } as const

const changedResources = ({ changes, maxResources, before }: DiffReport): readonly string[] =>
  changes.length === 0
    ? before.resources.length > 0
      ? [`No difference in ${before.resources.map(({ kind }) => kind).join(', ')}.`]
      : []
    : formatResourceChanges(changes, maxResources)

/** Formats the changes, grouped by kind, and shows a limited number of each kind. */
export function formatResourceChanges(changes: readonly ResourceChange[], maxShownPerKind: number): readonly string[] {
  return [...Map.groupBy(changes, ({ kind }) => kind)].flatMap(([resourceKind, kindChanges]) => {
    const hiddenCount = kindChanges.length - maxShownPerKind
    return [
      `${resourceKind}: ${formatChangeCounts(kindChanges)}`,
      ...kindChanges.slice(0, maxShownPerKind).map(resourceLine),
      ...(hiddenCount > 0 ? [`  … and ${hiddenCount} more:  --all`] : []),
    ]
  })
}

function formatChangeCounts(changes: readonly ResourceChange[]): string {
  const countTexts = (['added', 'removed', 'changed'] as const).flatMap(changeKind => {
    const count = changes.filter(resourceChange => resourceChange.change === changeKind).length
    return count > 0 ? [`${count} ${changeKind}`] : []
  })
  return countTexts.join(', ')
}

function resourceLine({ name, change, fields }: ResourceChange): string {
  const fieldsText = fields.length === 0 ? '' : `: ${fields.map(formatFieldChange).join(', ')}`
  return toPrintableLine(`  ${signs[change]} ${name}${fieldsText}`)
}

function formatFieldChange({ field, before, after }: FieldChange): string {
  const transitionText = before === undefined ? '' : `${before} → ${after}`
  return [field, transitionText].filter(part => part !== '').join(' ')
}

function zookeeperLines({ before, after, groups, separate, stat }: DiffReport): readonly string[] {
  const oldState = before.zookeeper
  const newState = after.zookeeper
  if (!oldState || !newState) return ['', 'ZooKeeper was not compared: one side has none of its files.']
  const headline = `ZooKeeper: ${formatHex(oldState.zxid)} to ${formatHex(newState.zxid)}, from ${oldState.znodes} to ${newState.znodes} znodes`
  const routineChangeLines = separate.map(
    group => `Also ${formatSubtreeCounts(group)} in ${group.subtree}, where changes are normal.`,
  )
  if (groups.length === 0) return ['', `${headline}: no difference.`, ...routineChangeLines]
  const columnTitles = ['created', 'deleted', 'data', 'ACL', ...(stat ? ['stat'] : []), 'subtree']
  const subtreeRows = groups.map(group => [
    ...[group.created, group.deleted, group.data, group.acl, ...(stat ? [group.stat] : [])].map(String),
    toPrintableLine(group.subtree),
  ])
  return [
    '',
    headline,
    ...alignColumns([columnTitles, ...subtreeRows], columnTitles.length - 1),
    '',
    ...groups.flatMap(formatSubtreeChanges),
    ...routineChangeLines,
  ]
}

export function formatSubtreeChanges(group: SubtreeChanges): readonly string[] {
  const hiddenCount = countSubtreeChanges(group) - group.first.length
  return [
    ...group.first.map(znodeLine),
    ...(hiddenCount > 0
      ? [`  … and ${hiddenCount} more:  --path ${shellQuoteIfNeeded(toPrintableLine(group.subtree))}, or --all`]
      : []),
  ]
}

const znodeSigns = { created: '+', deleted: '-', data: '~', acl: '~', 'data and acl': '~', stat: '~' } as const

function znodeLine({ path, change }: ZnodeDifference): string {
  const changeText = change === 'created' || change === 'deleted' ? '' : `  ${change === 'acl' ? 'ACL' : change}`
  return toPrintableLine(`  ${znodeSigns[change]} ${path}${changeText}`)
}

function formatSubtreeCounts({ created, deleted, data, acl, stat }: SubtreeChanges): string {
  const labeledCounts = [
    [created, 'created'],
    [deleted, 'deleted'],
    [data, 'with other data'],
    [acl, 'with another ACL'],
    [stat, 'with another stat'],
  ] as const
  return labeledCounts
    .filter(([count]) => count > 0)
    .map(([count, label]) => `${count} ${label}`)
    .join(', ')
}
