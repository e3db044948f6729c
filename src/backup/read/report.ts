// Shows backups: a table of all, or the details of one.

import { formatBytes, formatCount, formatFullList } from '../../base/text/format.ts'
import { capitalize, toPrintableLine } from '../../base/text/one-line.ts'
import { prefixSuggestion, type Suggestion, suggest, toStoredSuggestion } from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { wrapReportLine } from '../../base/text/wrap.ts'
import { formatAge } from '../../cluster/config/duration.ts'
import { type BackupAssessment, isFlawedButRestorable, isSuspect } from '../../store/assessment.ts'
import type { AssessedBackup, BackupListing } from '../../store/catalog.ts'
import { closedFolderReason } from '../../store/catalog.ts'
import type { ObjectContent } from '../../store/content.ts'
import { describeDoubts, listNewDoubts } from '../../store/doubts.ts'
import { describeBackupGaps } from '../../store/gaps.ts'
import type { Manifest } from '../../store/manifest.ts'
import { getHighestVerifiedLevel, listFailedObjects } from '../../store/merge-verification.ts'
import { isAheadOfStoreClock } from '../../store/order.ts'
import { formatSignatureStatus, suggestTrustingSigner } from '../../store/signed.ts'
import {
  describeAcceptedLoss,
  describeIncompleteReplicatedLogs,
  describeRestorability,
  explainRestoresColumn,
  formatRestoresColumn,
  listObjectWarnings,
} from './restorable-text.ts'
import { formatRestoreCommands } from './restore-commands.ts'

/** Returns the level to which the backup was verified when it was taken. */
const levelOf = ({ levels }: Manifest): string => (levels.stored ? 'stored' : 'decoded')

/** Summarizes the result of later verifications. Returns undefined if there were none. */
function latestVerification(backup: AssessedBackup): string | undefined {
  const { verified, verification } = backup
  if (!verified) return undefined
  const { failed, signed: recordSigned } = verified
  // `backup sign` does not sign the verification record.
  const untrustedSuffix = recordSigned.by === 'nobody' ? ' (unsigned record)' : ", signed by somebody you don't trust"
  const recordSignerSuffix = recordSigned.by === 'trusted' ? '' : untrustedSuffix
  if (verification?.failed && isFlawedButRestorable(backup)) return `data intact ${verification.failed.at.slice(0, 10)}`
  if (failed) return `DAMAGED ${failed.at.slice(0, 10)} (${failed.level})${recordSignerSuffix}`
  const highestLevel = getHighestVerifiedLevel(verified)
  return highestLevel && `${highestLevel.level} ${highestLevel.at.slice(0, 10)}${recordSignerSuffix}`
}

const twoDaysMs = 2 * 24 * 3600 * 1000

const bytesOf = ({ objects }: Manifest): number => objects.reduce((totalBytes, { bytes }) => totalBytes + bytes, 0)

/** Returns the JSON fields that describe a backup's assessment, identical in every command. */
export const backupAssessmentToJson = ({
  problem,
  damaged,
  restores,
  takenAt,
  misdated,
  manifest,
}: BackupAssessment & Pick<AssessedBackup, 'manifest'>) => ({
  restores: restores.map(({ what, can, ...unpromised }) => ({ what, can, ...unpromised })),
  isGood: problem === undefined,
  ...(manifest.doubts && { doubt: `it ${describeDoubts(manifest.doubts)}` }),
  problem: problem ? { kind: problem.kind, why: problem.why } : null,
  damagedObjects: damaged,
  backupWarnings: listObjectWarnings(manifest).map(toStoredSuggestion),
  takenAt: takenAt.toISOString(),
  ...(misdated && { misdated }),
})

/** Returns lines about damage, losses and wrong clocks. Signatures are reported separately. */
function formatProblems(entry: AssessedBackup): readonly string[] {
  const { backup: backupName, problem, misdated: isMisdated, finished: finishedAt } = entry
  const doubts = listNewDoubts(entry.manifest)
  const problemLines = [
    ...(problem?.kind === 'damaged' ? [`Damaged: ${backupName}: ${problem.why}`] : []),
    ...(problem && isSuspect(problem) ? [`Suspect: ${backupName}: ${problem.why}`] : []),
    ...(doubts.length > 0 ? [`Doubtful: ${backupName}: it ${describeDoubts(doubts)}`] : []),
    ...(isMisdated
      ? [`Wrongly dated: ${backupName}: a clock was wrong. The store received it at ${finishedAt.slice(0, 16)}Z`]
      : []),
  ]
  const restoreSuffix = isFlawedButRestorable(entry) ? '. It can be restored, but does not count as a good backup.' : ''
  return problemLines.map((line, lineIndex) => (lineIndex === problemLines.length - 1 ? line + restoreSuffix : line))
}

/**
 * Warns if the store's clock was behind. Only the newest backup is checked, because the clock may have been fixed since
 * the older ones.
 */
function formatStoreClockWarning(newestBackup: AssessedBackup | undefined): readonly Suggestion[] {
  if (!newestBackup || newestBackup.misdated || !isAheadOfStoreClock(newestBackup)) return []
  const lagText = formatAge(newestBackup.written, newestBackup.takenAt, 1)
  return [suggest`The store's clock was ${lagText} behind that of the newest backup. Compare the clocks:  timedatectl`]
}

const maxNamed = 3

/** Returns one line per restore limitation, with the backups that it affects. */
function limitLines(backups: readonly AssessedBackup[]): readonly string[] {
  const restoreLimitNotes = backups.flatMap((backup, rowIndex) =>
    explainRestoresColumn(backup).map(reason => ({ reason, row: rowIndex, name: backup.backup })),
  )
  return [...Map.groupBy(restoreLimitNotes, ({ reason }) => reason)].map(([limitReason, sameReasonNotes]) => {
    const backupNames = sameReasonNotes.map(({ name }) => name)
    const areRowsConsecutive = sameReasonNotes.every(({ row }, index) => row - index === sameReasonNotes[0]?.row)
    const backupRangeText = `${backupNames.length} backups from ${backupNames[0]} to ${backupNames.at(-1)}`
    return `${backupNames.length > maxNamed && areRowsConsecutive ? backupRangeText : formatFullList(backupNames)}: ${limitReason}`
  })
}

export function formatBackupTable(
  { assessed, beforeRestores = [], archived, damaged, foreign, leftovers }: BackupListing,
  now: Date,
): string {
  const tableRows = assessed.map(backup => [
    backup.backup,
    formatAge(backup.finished, now, 1),
    formatBytes(bytesOf(backup.manifest)),
    formatRestoresColumn(backup),
    [
      backup.lost.length > 0 ? 'DAMAGED' : (latestVerification(backup) ?? levelOf(backup.manifest)),
      backup.manifest.encryption === 'none' ? 'not encrypted' : 'encrypted',
      ...(backup.hasArchivedObjects ? ['archived'] : []),
    ].join(', '),
  ])
  const restoresWidth = tableRows.some(row => row.includes('untrusted')) ? 9 : 8
  const tableText =
    tableRows.length > 0
      ? formatTable(['backup', 'age', 'size', 'restores', 'verified'], tableRows, [23, 12, 10, restoresWidth], false)
      : archived.length > 0
        ? 'No backup can be read.'
        : 'There are no backups.'
  const footnotes: Suggestion[] = []
  const lastFinishedAt = assessed.at(-1)?.finished
  if (lastFinishedAt !== undefined && now.getTime() - Date.parse(lastFinishedAt) > twoDaysMs)
    footnotes.push(suggest`No backup for ${formatAge(lastFinishedAt, now, 1)}. See why:  dcosctl backup schedule show`)
  footnotes.push(...assessed.flatMap(({ manifest }) => describeBackupGaps(manifest)))
  for (const { backup, manifest } of assessed.slice(-1))
    footnotes.push(...listObjectWarnings(manifest).map(warning => prefixSuggestion(`${backup}: `, warning)))
  footnotes.push(...limitLines(assessed), ...signerLines(assessed))
  for (const { backup, manifest } of beforeRestores)
    footnotes.push(`Taken before a restore: ${backup} (${manifest.beforeRestore?.only ?? 'zookeeper'})`)
  for (const { backup } of archived) footnotes.push(`Archived: ${backup}, can't be read until you retrieve it`)
  if (archived.length > 0 || assessed.some(({ hasArchivedObjects }) => hasArchivedObjects))
    footnotes.push(suggest`To see how an archived backup is retrieved:  dcosctl backup verify NAME`)
  for (const { backup, why } of damaged)
    footnotes.push(`${why === closedFolderReason ? 'Unreadable' : 'Damaged'}: ${backup}: ${why}`)
  footnotes.push(
    ...[...assessed, ...beforeRestores].flatMap(formatProblems),
    ...formatStoreClockWarning(assessed.at(-1)),
  )
  for (const { backup, clusterId } of foreign) footnotes.push(`From another cluster: ${backup} (${clusterId})`)
  for (const { backup: backupName, lastWrite, bytes: leftoverBytes } of leftovers) {
    footnotes.push(
      `Incomplete: ${backupName}, interrupted or still being written (${formatBytes(leftoverBytes)}, last write ${formatAge(lastWrite, now, 1)} ago)`,
    )
  }
  return [tableText, ...footnotes.flatMap(wrapReportLine)].join('\n')
}

/** Returns "encrypted for" and the age recipients. Older backups don't record their recipients. */
function formatRecipients({ objects }: Manifest): string {
  const ageKeys = objects.flatMap(({ content }) => (content.kind === 'cluster-file' ? (content.recipients ?? []) : []))
  return ageKeys.length > 0 ? `encrypted for ${ageKeys.join(', ')}` : 'encrypted with age'
}

/** Returns one line per signer. Lines for untrusted signers also name their backups. */
function signerLines(allBackups: readonly AssessedBackup[]): readonly Suggestion[] {
  const backupsBySignatureText = Map.groupBy(allBackups, ({ signed }) => formatSignatureStatus(signed))
  return [...backupsBySignatureText].flatMap(([signatureText, group]) => {
    const isTrusted = group.every(({ signed }) => signed.by === 'trusted')
    const namesText = isTrusted ? formatCount(group.length, 'backup') : group.map(({ backup }) => backup).join(', ')
    const hasUnsignedBackup = group.some(({ signed }) => signed.by === 'nobody')
    const signingHints = hasUnsignedBackup
      ? [suggest`if they are yours, sign them:  dcosctl backup sign --all --reason '…'`]
      : suggestTrustingSigner(group[0]?.signed)
    return [`${capitalize(signatureText)}: ${namesText}`, ...signingHints.map(hint => prefixSuggestion('  ', hint))]
  })
}

export function formatBackupDetails(assessedBackup: AssessedBackup): string {
  const { manifest, signed } = assessedBackup
  const { backup: backupName, cluster, host, started, finished, encryption, objects, absent: absentParts } = manifest
  const objectRows = objects.map(({ name: objectName, bytes: storedBytes, plainBytes: originalBytes, level }) => [
    formatBytes(storedBytes),
    formatBytes(originalBytes),
    assessedBackup.damaged.includes(objectName) ? 'DAMAGED' : level,
    objectName,
  ])
  const absentRows = absentParts.map(({ what, why }) => [what, why])
  const summaryLines = [
    `Backup ${backupName} of ${cluster.name} (${cluster.id})`,
    `taken ${started} to ${finished} by ${host}`,
    encryption === 'none' ? 'not encrypted' : formatRecipients(manifest),
    formatSignatureStatus(signed),
    ...objects.flatMap(({ content }) => formatKeyFacts(content)),
    ...listObjectWarnings(manifest),
    ...objects.flatMap(({ content }) =>
      content.kind === 'cluster-file' && content.withoutLock !== undefined
        ? `Taken without a lock, so a restore may have run meanwhile: ${toPrintableLine(content.withoutLock)}.`
        : [],
    ),
    ...verifiedLines(assessedBackup),
    ...formatProblems(assessedBackup),
    ...describeAcceptedLoss(manifest),
    ...describeRestorability(assessedBackup, assessedBackup.verification?.reached.opened !== undefined),
    ...suggestTrustingSigner(signed).map(advice => prefixSuggestion('Note: ', advice)),
    ...describeIncompleteReplicatedLogs(manifest),
  ]
  return [
    ...summaryLines.flatMap(wrapReportLine),
    '',
    formatTable(['stored', 'original', 'verified', 'object'], objectRows, [11, 11, 8], false),
    ...(absentRows.length > 0 ? ['', 'Not included:', formatTable(['what', 'why'], absentRows, [24], false)] : []),
    '',
    'To get it back:',
    ...formatRestoreCommands(manifest),
  ].join('\n')
}

/** True if the "Damaged" line already says everything that the verification record does. */
function isCoveredByDamagedLine({ verification, signed, lost, manifest }: AssessedBackup): boolean {
  if (!verification?.failed || signed.by === 'bad-signature') return false
  const names = listFailedObjects(verification.failed, manifest)
  return lost.length === 0 || (names.length > 0 && names.every(name => lost.some(({ object }) => object === name)))
}

function verifiedLines(assessedBackup: AssessedBackup): readonly string[] {
  const { verified } = assessedBackup
  if (!verified) return []
  const levelAndTimeTexts = Object.entries(verified.reached).map(([level, reachedAt]) => `${level} ${reachedAt}`)
  const { failed, signed: recordSigned } = verified
  return [
    ...(recordSigned.by === 'trusted' ? [] : [`The verification below is ${formatSignatureStatus(recordSigned)}:`]),
    ...(levelAndTimeTexts.length > 0 ? [`Verified: ${levelAndTimeTexts.join(', ')}`] : []),
    ...(failed && !isCoveredByDamagedLine(assessedBackup)
      ? [`DAMAGED, found at ${failed.at} (${failed.level}): ${failed.why}`]
      : []),
  ]
}

/** Returns the facts about an object that matter most in a restore. */
function formatKeyFacts(content: ObjectContent): readonly string[] {
  if (content.kind === 'zookeeper-files') {
    const { from, exactAt: exactZxid, serverVersion, committed = 'yes' } = content
    const committedSuffix = committed === 'yes' ? '' : `; committed: ${committed}`
    return [`ZooKeeper from ${from}: exact at zxid ${exactZxid}, ZooKeeper version ${serverVersion}${committedSuffix}`]
  }
  if (content.kind === 'zookeeper-znodes') {
    const { claim: exactness, zxid, first: firstZxid, last: lastZxid, changed: changedCount } = content
    const exactnessText =
      exactness === 'fuzzy'
        ? `changing while it was copied, between zxid ${String(firstZxid)} and ${String(lastZxid)}`
        : `exact at zxid ${String(zxid)}${exactness === 'except' ? `, except ${String(changedCount)} znodes that kept changing` : ''}`
    return [
      `ZooKeeper from ${content.from}, through its API: ${exactnessText}, ZooKeeper version ${content.serverVersion}`,
    ]
  }
  if (content.kind === 'cluster-file' && content.connect !== undefined)
    return [`Connection string: ${toPrintableLine(content.connect)}`]
  if (content.kind === 'cluster-file' && content.members)
    return [`Members: ${content.members.map(({ name, address }) => `${name} (${address})`).join(', ')}`]
  if (content.kind === 'replicated-logs') return [`Replicated logs from ${content.from}`]
  return []
}
