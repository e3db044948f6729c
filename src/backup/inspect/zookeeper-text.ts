// The texts of `inspect zookeeper`: its summary, the changes of `--log`, and why it exits with 3.

import { DcosctlError } from '../../base/errors.ts'
import { formatBytes, formatCount } from '../../base/text/format.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { describeNonDcosZnodes } from '../../cluster/dcos/znodes.ts'
import type { ChangeLogEntry, LoggedChange } from '../../formats/zookeeper/changes.ts'
import { type DamageNote, formatHex } from '../../formats/zookeeper/damage.ts'
import type { UnverifiableStateReport, VerifiedStateAtZxid } from '../../formats/zookeeper/data-files.ts'
import type { InspectedZookeeperState, ZookeeperInspection } from '../../formats/zookeeper/inspect.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'
import { inexactApiCopyText } from '../objects/api-copy-as-files.ts'
import { alignColumns } from './columns.ts'
import type { ZnodeSizeStats, ZnodeTreeStats } from './sizes.ts'
import { subtreeMatcher } from './subtree.ts'

const formatInspectionNote = ({ file, offset, expected, observed }: DamageNote): string =>
  toPrintableLine(`${file}, byte ${offset}: expected ${expected}, saw ${observed}`)

function noteLines(damageNotes: readonly DamageNote[]): readonly string[] {
  return damageNotes.length === 0 ? [] : ['', 'Noted:', ...damageNotes.map(note => `  ${formatInspectionNote(note)}`)]
}

export function formatInspectionHeader(path: string, inspection: ZookeeperInspection): readonly string[] {
  const { claim, notes } = inspection
  if (claim === 'none') {
    return [`${path}: the data can't be verified`, `because ${toPrintableLine(inspection.reason)}`, ...noteLines(notes)]
  }
  const { zxid, state, base, transactions: replayedCount, firstTransaction } = inspection
  const { znodes, ephemerals, dataBytes } = state.totals
  const textByClaim = {
    exact: `exact at ${formatHex(zxid)}`,
    'up-to-damage': `complete only up to ${formatHex(zxid)}; what came later is lost`,
    unproven: `not exact; its newest change is ${formatHex(zxid)}`,
  }
  const replayedTxnsText =
    firstTransaction === undefined
      ? 'no transaction behind it'
      : `${replayedCount} transactions from ${formatHex(firstTransaction)} on`
  return [
    `${path}: ${textByClaim[claim]}`,
    `${znodes} znodes (${ephemerals} ephemeral), ${formatBytes(dataBytes)} of data, ${formatCount(state.tree.sessions.size, 'session')}`,
    `from ${base ?? 'the first transaction on, without a snapshot'} and ${replayedTxnsText}`,
    ...noteLines(notes),
  ]
}

export function formatZookeeperSummary(
  filesPath: string,
  inspection: InspectedZookeeperState,
  { subtrees }: ZnodeTreeStats,
): string {
  const subtreeRows = subtrees.map(row => [String(row.znodes), formatBytes(row.bytes), toPrintableLine(row.path)])
  return [
    ...formatInspectionHeader(filesPath, inspection),
    '',
    ...alignColumns([['znodes', 'data', 'subtree'], ...subtreeRows], 2),
  ].join('\n')
}

export function formatZnodeStats(
  filesPath: string,
  inspection: InspectedZookeeperState,
  treeStats: ZnodeTreeStats,
  describeForeignZnodes = describeNonDcosZnodes,
): string {
  const buildRow = (sizeStats: ZnodeSizeStats, rowLabel: string) => {
    const { znodes, bytes, min: minBytes, mean: meanBytes, p99, max: maxBytes, withoutAcl } = sizeStats
    return [...[znodes, bytes, minBytes, meanBytes, p99, maxBytes, withoutAcl].map(String), toPrintableLine(rowLabel)]
  }
  const columnTitles = ['znodes', 'bytes', 'min', 'mean', 'p99', 'max', 'no ACL', 'subtree']
  const rows = [...treeStats.subtrees.map(subtree => buildRow(subtree, subtree.path)), buildRow(treeStats.whole, 'all')]
  const { znodes, withoutAcl } = treeStats.whole
  return [
    ...formatInspectionHeader(filesPath, inspection),
    '',
    ...alignColumns([columnTitles, ...rows], 7),
    '',
    `Without ACL (world:anyone:cdrwa): ${withoutAcl} of ${znodes} znodes.`,
    ...describeForeignZnodes(treeStats.foreign),
  ].join('\n')
}

interface TransactionLogPrintOptions {
  /** If set, only changes at and below this znode are printed. */
  readonly path: string | undefined
  readonly json: boolean
  /** Called wherever transactions are missing. */
  readonly onGap: (gapNote: DamageNote) => void
}

export async function* formatTransactionLogLines(
  logEntries: AsyncIterable<ChangeLogEntry>,
  options: TransactionLogPrintOptions,
): AsyncGenerator<string> {
  const isInSubtree = options.path === undefined ? undefined : subtreeMatcher(options.path)
  const isWanted = ({ path }: LoggedChange) => !isInSubtree || (path !== undefined && isInSubtree(path))
  for await (const changeOrGap of logEntries) {
    if (changeOrGap.kind === 'trouble') {
      options.onGap(changeOrGap.damage)
      yield options.json
        ? JSON.stringify({ missing: changeOrGap.damage })
        : `-- transactions are missing here: ${formatInspectionNote(changeOrGap.damage)}`
    } else if (isWanted(changeOrGap.change)) {
      yield options.json ? JSON.stringify(loggedChangeToJson(changeOrGap.change)) : asText(changeOrGap.change)
    }
  }
}

function loggedChangeToJson({ zxid, time, session, path, ...otherFields }: LoggedChange) {
  const znodePathField = path === undefined ? {} : { path: znodeKeyToPath(path) }
  return { zxid: formatHex(zxid), time, session: formatHex(session), ...otherFields, ...znodePathField }
}

function asText({ zxid, time, session, op, path, version, bytes, ephemeral, sessionEnded }: LoggedChange): string {
  const detailTexts = [
    ...(version === undefined ? [] : [`version ${version}`]),
    ...(bytes === undefined ? [] : [`${bytes} B`]),
    ...(sessionEnded ? ['ephemeral, its session ended'] : ephemeral ? ['ephemeral'] : []),
  ]
  return [
    formatHex(zxid).padEnd(13),
    new Date(time).toISOString(),
    formatHex(session).padEnd(18),
    op.padEnd(13),
    path === undefined ? '' : toPrintableLine(znodeKeyToPath(path)),
    detailTexts.length === 0 ? '' : `(${detailTexts.join(', ')})`,
  ]
    .join(' ')
    .trimEnd()
}

/** Formats only the first note, where the damage starts. The command's output lists all notes. */
const formatFirstNote = (damageNotes: readonly DamageNote[]): string => {
  const [firstNote, ...more] = damageNotes
  return firstNote ? ` ${formatInspectionNote(firstNote)}${more.length > 0 ? ` (and ${more.length} more)` : ''}.` : ''
}

/** Returns the error for an incomplete inspection, or undefined if the state is exact and at the requested zxid. */
export function inexactZookeeperStateError(
  filesPath: string,
  inspection: VerifiedStateAtZxid | UnverifiableStateReport,
  requestedZxid: bigint | undefined,
): DcosctlError | undefined {
  const { claim, notes } = inspection
  const tryOtherCopySuggestion = 'look at another member of the ensemble, or at an older backup'
  if (claim === 'exact') return undefined
  if (claim === 'none') {
    const needsFuzzEndFlag = notes.some(({ expected }) => expected.includes('--fuzz-end'))
    return new DcosctlError('CHECK_FAILED', {
      what: `The data in ${filesPath} can't be verified: ${inspection.reason}.${formatFirstNote(notes)}`,
      state: 'No znode was printed; nothing was changed.',
      next: [
        ...(needsFuzzEndFlag
          ? [
              suggest`if you know what srvr said once the snapshot was written:  dcosctl inspect zookeeper ${filesPath} --fuzz-end ZXID`,
            ]
          : []),
        tryOtherCopySuggestion,
      ],
    })
  }
  if (claim === 'unproven')
    return new DcosctlError('CHECK_FAILED', {
      what: `${filesPath} ${inexactApiCopyText}.`,
      state: 'What was printed is all that is in it. Nothing was changed.',
      next: [suggest`see what is unproven:  dcosctl backup show ${filesPath}`],
    })
  const reachedZxid = formatHex(inspection.zxid)
  const incompleteStateMessage =
    requestedZxid !== undefined && inspection.zxid < requestedZxid
      ? `${filesPath} reaches only to ${reachedZxid}, not to ${formatHex(requestedZxid)}.${formatFirstNote(notes)}`
      : `${filesPath} is complete only up to ${reachedZxid}.${formatFirstNote(notes)}`
  return new DcosctlError('CHECK_FAILED', {
    what: incompleteStateMessage,
    state: `What was printed is the state at ${reachedZxid}; later transactions are missing in these files. Nothing was changed.`,
    next: [tryOtherCopySuggestion],
  })
}

/** Returns the error for missing transactions, or undefined if `--log` found no gaps. */
export function missingTransactionsError(filesPath: string, gaps: readonly DamageNote[]): DcosctlError | undefined {
  if (gaps.length === 0) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: `Transactions are missing from the logs in ${filesPath}.${formatFirstNote(gaps)}`,
    state: 'What was printed is all that is in them. Nothing was changed.',
    next: ['look at the logs of another member of the ensemble'],
  })
}

export function noSuchZnodeError(source: string, znodePath: string, { zxid }: { readonly zxid: bigint }): DcosctlError {
  return new DcosctlError('CHECK_FAILED', {
    what: `There is no ${znodePath} in ${source} at ${formatHex(zxid)}.`,
    state: 'Nothing was changed.',
    next: [
      suggest`see whether it was deleted, when and by whom:  dcosctl inspect zookeeper ${source} --log --path ${znodePath}`,
    ],
  })
}
