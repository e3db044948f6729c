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
  readonly oldSide: LoadedDiffSide
  readonly after: LoadedDiffSide
  readonly resourceChanges: readonly ResourceChange[]
  /** False if only a ZooKeeper path is compared. */
  readonly comparesResources: boolean
  readonly subtreeChanges: readonly SubtreeChanges[]
  readonly routineChanges: readonly SubtreeChanges[]
  readonly withStat: boolean
  readonly maxShownPerKind: number
}

export function formatDiffReport(report: DiffReport): string {
  const { oldSide, after, comparesResources } = report
  const oneSidedKinds = comparesResources ? findResourceKindsOnOneSideOnly(oldSide.resources, after.resources) : []
  return [
    ...describeSide('From', oldSide),
    ...describeSide('to  ', after),
    '',
    ...(comparesResources ? changedResources(report) : []),
    ...(oneSidedKinds.length > 0 ? [`Not compared, because only one side has them: ${oneSidedKinds.join(', ')}.`] : []),
    ...zookeeperLines(report),
    ...[oldSide, after].flatMap(({ name, zookeeper }) =>
      zookeeper?.isInexact ? wrapText(`ZooKeeper of ${name} ${inexactApiCopyText}.`, defaultWrapColumns) : [],
    ),
  ].join('\n')
}

const describeSide = (directionWord: string, { label: sideLabel, signature }: LoadedDiffSide): readonly string[] => [
  `${directionWord} ${sideLabel}`,
  ...(signature === undefined ? [] : wrapText(signature, defaultWrapColumns - 5).map(line => `     ${line}`)),
]

const signs = { added: '+', removed: '-', changed: '~' } as const

const changedResources = ({ resourceChanges, maxShownPerKind, oldSide }: DiffReport): readonly string[] =>
  resourceChanges.length === 0
    ? oldSide.resources.length > 0
      ? [`No difference in ${oldSide.resources.map(({ kind }) => kind).join(', ')}.`]
      : []
    : formatResourceChanges(resourceChanges, maxShownPerKind)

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

function zookeeperLines({ oldSide, after, subtreeChanges, routineChanges, withStat }: DiffReport): readonly string[] {
  const oldState = oldSide.zookeeper
  const newState = after.zookeeper
  if (!oldState || !newState) return ['', 'ZooKeeper was not compared: one side has none of its files.']
  const headline = `ZooKeeper: ${formatHex(oldState.zxid)} to ${formatHex(newState.zxid)}, from ${oldState.znodes} to ${newState.znodes} znodes`
  const routineChangeLines = routineChanges.map(
    changes => `Also ${formatSubtreeCounts(changes)} in ${changes.subtree}, where changes are normal.`,
  )
  if (subtreeChanges.length === 0) return ['', `${headline}: no difference.`, ...routineChangeLines]
  const columnTitles = ['created', 'deleted', 'data', 'ACL', ...(withStat ? ['stat'] : []), 'subtree']
  const subtreeRows = subtreeChanges.map(changes => [
    ...[changes.created, changes.deleted, changes.data, changes.acl, ...(withStat ? [changes.stat] : [])].map(String),
    toPrintableLine(changes.subtree),
  ])
  return [
    '',
    headline,
    ...alignColumns([columnTitles, ...subtreeRows], columnTitles.length - 1),
    '',
    ...subtreeChanges.flatMap(formatSubtreeChanges),
    ...routineChangeLines,
  ]
}

export function formatSubtreeChanges(changes: SubtreeChanges): readonly string[] {
  const hiddenCount = countSubtreeChanges(changes) - changes.first.length
  return [
    ...changes.first.map(znodeLine),
    ...(hiddenCount > 0
      ? [`  … and ${hiddenCount} more:  --path ${shellQuoteIfNeeded(toPrintableLine(changes.subtree))}, or --all`]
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
