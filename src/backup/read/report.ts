// Shows backups: a table of all, or the details of one.

import { sayBytes } from '../../base/text/bytes.ts'
import { counted, listAll } from '../../base/text/list-some.ts'
import { capitalized } from '../../base/text/one-line.ts'
import { foldText } from '../../base/text/wrap.ts'
import { table } from '../../cli/table.ts'
import { ageOf } from '../../cluster/config/duration.ts'
import { type Assessment, isFlawedButRestorable } from '../../store/assessment.ts'
import type { AssessedBackup, Backups } from '../../store/catalog.ts'
import type { Content } from '../../store/content.ts'
import { sayGaps } from '../../store/gaps.ts'
import type { Manifest } from '../../store/manifest.ts'
import { isAheadOfStore } from '../../store/order.ts'
import { saySigned } from '../../store/signed.ts'
import { failedObjects, highestOf } from '../../store/verified-after.ts'
import { explainRestoresCell, restoresCell, sayIncompleteLogs, sayRestorable } from './restorable-text.ts'

/** Returns the level to which the backup was verified when it was taken. */
const levelOf = ({ levels }: Manifest): string => (levels.stored ? 'stored' : 'decoded')

/** Summarizes the result of later verifications. Returns undefined if there were none. */
function latestVerification(backup: AssessedBackup): string | undefined {
  const { verified, verification } = backup
  if (!verified) return undefined
  const { failed, signed } = verified
  // Signing a backup from version 0.1 does not sign its verification record.
  const doubt = signed.by === 'nobody' ? ' (unsigned record)' : ", signed by somebody you don't trust"
  const who = signed.by === 'trusted' ? '' : doubt
  if (verification?.failed && isFlawedButRestorable(backup)) return `data intact ${verification.failed.at.slice(0, 10)}`
  if (failed) return `DAMAGED ${failed.at.slice(0, 10)} (${failed.level})${who}`
  const highest = highestOf(verified)
  return highest && `${highest.level} ${highest.at.slice(0, 10)}${who}`
}

const twoDays = 2 * 24 * 3600 * 1000

const bytesOf = ({ objects }: Manifest): number => objects.reduce((sum, { bytes }) => sum + bytes, 0)

/** Returns the JSON fields that describe a backup's assessment, identical in every command. */
export const assessmentJson = ({ problem, damaged, restores, takenAt, misdated }: Assessment) => ({
  restores,
  isGood: problem === undefined,
  problem: problem ? { kind: problem.kind, why: problem.why } : null,
  damagedObjects: damaged,
  takenAt: takenAt.toISOString(),
  ...(misdated && { misdated }),
})

/** Returns lines about damage and wrong clocks. Signatures are reported separately. */
function sayProblems(assessed: AssessedBackup): readonly string[] {
  const { backup, problem, misdated, finished } = assessed
  const lines = [
    ...(problem?.kind === 'damaged' ? [`Damaged: ${backup}: ${problem.why}`] : []),
    ...(misdated
      ? [`Wrongly dated: ${backup}: a clock was wrong. The store received it at ${finished.slice(0, 16)}Z`]
      : []),
  ]
  const stillRestores = isFlawedButRestorable(assessed)
    ? '. It can be restored, but does not count as a good backup.'
    : ''
  return lines.map((line, at) => (at === lines.length - 1 ? line + stillRestores : line))
}

/**
 * Warns if the store's clock was behind. Only the newest backup is checked, because the clock may have been fixed since
 * the older ones.
 */
function sayStoreClock(newest: AssessedBackup | undefined): readonly string[] {
  if (!newest || newest.misdated || !isAheadOfStore(newest)) return []
  const behind = ageOf(newest.written, newest.takenAt, 1)
  return [`The store's clock was ${behind} behind that of the newest backup. Compare the clocks:  timedatectl`]
}

const maxNamed = 3

/** Returns one line per restore limitation, with the backups that it affects. */
function limitLines(assessed: readonly AssessedBackup[]): readonly string[] {
  const notes = assessed.flatMap((one, row) =>
    explainRestoresCell(one).map(reason => ({ reason, row, name: one.backup })),
  )
  return [...Map.groupBy(notes, ({ reason }) => reason)].map(([reason, those]) => {
    const names = those.map(({ name }) => name)
    const areInARow = those.every(({ row }, at) => row - at === those[0]?.row)
    const range = `${names.length} backups from ${names[0]} to ${names.at(-1)}`
    return `${names.length > maxNamed && areInARow ? range : listAll(names)}: ${reason}`
  })
}

export function backupTable({ assessed, archived, damaged, foreign, leftovers }: Backups, now: Date): string {
  const rows = assessed.map(one => [
    one.backup,
    ageOf(one.finished, now, 1),
    sayBytes(bytesOf(one.manifest)),
    restoresCell(one),
    [
      one.lost.length > 0 ? 'DAMAGED' : (latestVerification(one) ?? levelOf(one.manifest)),
      one.manifest.encryption === 'none' ? 'not encrypted' : 'encrypted',
      ...(one.hasArchivedObjects ? ['archived'] : []),
    ].join(', '),
  ])
  const head =
    rows.length > 0
      ? table(['backup', 'age', 'size', 'restores', 'verified'], rows, [23, 12, 10, 8], false)
      : archived.length > 0
        ? 'No backup can be read.'
        : 'There are no backups.'
  const lines: string[] = []
  const newest = assessed.at(-1)?.finished
  if (newest !== undefined && now.getTime() - Date.parse(newest) > twoDays)
    lines.push(`No backup for ${ageOf(newest, now, 1)}. See why:  dcosctl backup schedule show`)
  lines.push(...assessed.flatMap(({ manifest }) => sayGaps(manifest)))
  lines.push(...limitLines(assessed), ...signerLines(assessed))
  for (const { backup } of archived) lines.push(`Archived: ${backup}, can't be read until you retrieve it`)
  for (const { backup, why } of damaged) lines.push(`Damaged: ${backup}: ${why}`)
  lines.push(...assessed.flatMap(sayProblems), ...sayStoreClock(assessed.at(-1)))
  for (const { backup, clusterId } of foreign) lines.push(`From another cluster: ${backup} (${clusterId})`)
  for (const { backup, lastWrite, bytes } of leftovers) {
    lines.push(
      `Incomplete: ${backup}, interrupted or still being written (${sayBytes(bytes)}, last write ${ageOf(lastWrite, now, 1)} ago)`,
    )
  }
  return [head, ...lines.flatMap(foldText)].join('\n')
}

/** Older backups don't record the keys that they were encrypted for. */
function sayRecipients({ objects }: Manifest): string {
  const keys = objects.flatMap(({ content }) => (content.kind === 'cluster-file' ? (content.recipients ?? []) : []))
  return keys.length > 0 ? `encrypted for ${keys.join(', ')}` : 'encrypted with age'
}

/** Returns one line per signer. Lines for untrusted signers also name their backups. */
function signerLines(assessed: readonly AssessedBackup[]): readonly string[] {
  const bySaying = Map.groupBy(assessed, ({ signed }) => saySigned(signed))
  return [...bySaying].flatMap(([says, backups]) => {
    const isTrusted = backups.every(({ signed }) => signed.by === 'trusted')
    const which = isTrusted ? counted(backups.length, 'backup') : backups.map(({ backup }) => backup).join(', ')
    const isUnsigned = backups.some(({ signed }) => signed.by === 'nobody')
    const advice = isUnsigned ? ["  if they are yours, sign them:  dcosctl backup sign --all --reason '…'"] : []
    return [`${capitalized(says)}: ${which}`, ...advice]
  })
}

export function backupText(assessed: AssessedBackup): string {
  const { manifest, signed } = assessed
  const { backup, cluster, host, started, finished, encryption, objects, absent } = manifest
  const rows = objects.map(({ name, bytes, plainBytes, level }) => [
    sayBytes(bytes),
    sayBytes(plainBytes),
    assessed.damaged.includes(name) ? 'DAMAGED' : level,
    name,
  ])
  const missing = absent.map(({ what, why }) => [what, why])
  const lines = [
    `Backup ${backup} of ${cluster.name} (${cluster.id})`,
    `taken ${started} to ${finished} by ${host}`,
    encryption === 'none' ? 'not encrypted' : sayRecipients(manifest),
    saySigned(signed),
    ...objects.flatMap(({ content }) => facts(content)),
    ...verifiedLines(assessed),
    ...sayProblems(assessed),
    ...sayRestorable(assessed),
    ...sayIncompleteLogs(manifest),
  ]
  return [
    ...lines.flatMap(foldText),
    '',
    table(['stored', 'original', 'verified', 'object'], rows, [11, 11, 8], false),
    ...(missing.length > 0 ? ['', 'Not included:', table(['what', 'why'], missing, [24], false)] : []),
  ].join('\n')
}

/** True if the "Damaged" line already says everything that the verification record does. */
function isSaidAsProblem({ verification, signed, lost, manifest }: AssessedBackup): boolean {
  if (!verification?.failed || signed.by === 'bad-signature') return false
  const failed = failedObjects(verification.failed.why, manifest)
  return lost.length === 0 || (failed.length > 0 && failed.every(name => lost.some(({ object }) => object === name)))
}

function verifiedLines(assessed: AssessedBackup): readonly string[] {
  const { verified } = assessed
  if (!verified) return []
  const reached = Object.entries(verified.reached).map(([level, at]) => `${level} ${at}`)
  const { failed, signed } = verified
  return [
    ...(signed.by === 'trusted' ? [] : [`The verification below is ${saySigned(signed)}:`]),
    ...(reached.length > 0 ? [`Verified: ${reached.join(', ')}`] : []),
    ...(failed && !isSaidAsProblem(assessed)
      ? [`DAMAGED, found at ${failed.at} (${failed.level}): ${failed.why}`]
      : []),
  ]
}

/** Returns the facts about an object that matter most in a restore. */
function facts(content: Content): readonly string[] {
  if (content.kind === 'zookeeper-files') {
    const { from, exactAt, serverVersion, committed = 'yes' } = content
    const known = committed === 'yes' ? '' : `; committed: ${committed}`
    return [`ZooKeeper from ${from}: exact at zxid ${exactAt}, ZooKeeper version ${serverVersion}${known}`]
  }
  if (content.kind === 'zookeeper-znodes') {
    const { claim, zxid, first, last, changed } = content
    const exact =
      claim === 'fuzzy'
        ? `changing while it was copied, between zxid ${String(first)} and ${String(last)}`
        : `exact at zxid ${String(zxid)}${claim === 'except' ? `, except ${String(changed)} znodes that kept changing` : ''}`
    return [`ZooKeeper from ${content.from}, through its API: ${exact}, ZooKeeper version ${content.serverVersion}`]
  }
  if (content.kind === 'cluster-file' && content.members)
    return [`Members: ${content.members.map(({ name, address }) => `${name} (${address})`).join(', ')}`]
  if (content.kind === 'replicated-logs') return [`Replicated logs from ${content.from}`]
  return []
}
