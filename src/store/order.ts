// Defines the order of backups. Pure. A backup's name says when it was taken, but a wrong clock falsifies that. So two
// more sources are used: the time at which the store received it, and ZooKeeper's zxid, which only grows, even across a
// restore. Neither is enough alone: a copy arrives late, and a wiped ZooKeeper counts from 0.

import { findPossibleLosses } from './loss.ts'
import { type Manifest, parseBackupIdTime } from './manifest.ts'
import { getBackupZxid } from './restorable.ts'

/** The tolerated difference between the clocks of two machines. */
export const maxClockSkewMs = 15 * 60 * 1000

export interface DatedBackup {
  readonly backup: string
  /** The time by which the backup is sorted: the time in its name, unless that is known to be wrong. */
  readonly takenAt: Date
  readonly manifest?: Pick<Manifest, 'started'>
}

export interface BackupDateWithClockVerdict extends DatedBackup {
  /** Set if the time in the backup's name is wrong, and says in which direction. */
  readonly misdated?: 'too-early' | 'too-late'
}

/** A name has whole seconds and then a random part, so the manifests decide within one second. */
export const compareBackupsOldestFirst = (a: DatedBackup, b: DatedBackup): number =>
  a.takenAt.getTime() - b.takenAt.getTime() ||
  (a.manifest && b.manifest && Date.parse(a.manifest.started) - Date.parse(b.manifest.started)) ||
  Number(a.backup > b.backup) - Number(a.backup < b.backup)

export const dateBackupByName = (backup: string): DatedBackup => ({ backup, takenAt: parseBackupIdTime(backup) })

interface Received {
  readonly backup: string
  /** When the store received its manifest, by the store's own clock. */
  readonly written: Date
}

type Readable = Received & { readonly manifest: Manifest }

const nameMs = ({ backup }: Received): number => parseBackupIdTime(backup).getTime()
const isAfter = (timestampMs: number, limit: Date): boolean => timestampMs > limit.getTime() + maxClockSkewMs
export const isAheadOfStoreClock = (backup: Received): boolean => isAfter(nameMs(backup), backup.written)

/**
 * For each backup whose name conflicts with the store's timestamps, returns the backup to compare it with.
 */
export function pairMisdatedBackupsWithReferences<T extends Received>(
  backupsSortedByName: readonly T[],
  now: Date,
): ReadonlyMap<string, T> {
  const witnesses = new Map<string, T>()
  // A backup may be dated too late if one with an earlier name arrived after it, whatever the store's clock says. If
  // only this host doubts the name, compare it with the last earlier backup on which the clocks agree.
  let lastPlausibleBackup: T | undefined
  const laterWrittenBackups: T[] = []
  for (const entry of backupsSortedByName) {
    const wasWrittenInPast = !isAfter(entry.written.getTime(), now)
    if (wasWrittenInPast)
      laterWrittenBackups.length = laterWrittenBackups.findLastIndex(({ written }) => written > entry.written) + 1
    const nameLooksTooLate = isAheadOfStoreClock(entry) || isAfter(nameMs(entry), now)
    const referenceBackup = isAheadOfStoreClock(entry) ? laterWrittenBackups.at(-1) : lastPlausibleBackup
    if (nameLooksTooLate && referenceBackup) witnesses.set(entry.backup, referenceBackup)
    if (wasWrittenInPast) laterWrittenBackups.push(entry)
    if (wasWrittenInPast && !nameLooksTooLate) lastPlausibleBackup = entry
  }
  // A backup may be dated too early if one with a later name arrived before it.
  let latestNamed: T | undefined
  for (const entry of backupsSortedByName.toSorted((a, b) => a.written.getTime() - b.written.getTime())) {
    if (isAheadOfStoreClock(entry)) continue
    if (!latestNamed || entry.backup > latestNamed.backup) latestNamed = entry
    else if (isAfter(entry.written.getTime(), parseBackupIdTime(entry.backup))) witnesses.set(entry.backup, latestNamed)
  }
  return witnesses
}

/**
 * If backup names jump further ahead of the store's clock than this, the names are wrong. No time zone mistake can
 * cause that much.
 */
const maxLeapMs = 27 * 60 * 60 * 1000

/**
 * Returns the backups whose name is later than the store's time, if the name is at fault: either this host's clock also
 * doubts it, or the names jumped ahead while the store's clock ran normally. Otherwise the store's clock may just be
 * behind.
 */
export function findFutureDatedBackups(backupsSortedByName: readonly Received[], now: Date): ReadonlySet<string> {
  const getLeadMs = (backup: Received) => Math.max(0, nameMs(backup) - backup.written.getTime())
  const futureDatedBackupIds = new Set<string>()
  let lastGood: Received | undefined
  for (const entry of backupsSortedByName) {
    const hasLeapt = lastGood && entry.written >= lastGood.written && getLeadMs(entry) - getLeadMs(lastGood) > maxLeapMs
    if (hasLeapt || (isAheadOfStoreClock(entry) && isAfter(nameMs(entry), now))) futureDatedBackupIds.add(entry.backup)
    else lastGood = entry
  }
  return futureDatedBackupIds
}

/**
 * Returns an upper bound for a backup's date without reading its manifest, so that the newest backups are found without
 * reading all.
 */
export const getLatestPossibleBackupDate = (entry: Received, reference: Received | undefined): DatedBackup => ({
  backup: entry.backup,
  takenAt: reference && reference.backup > entry.backup ? afterBoth(entry, reference) : parseBackupIdTime(entry.backup),
})

const afterBoth = (backup: Received, referenceBackup: Received): Date =>
  new Date(Math.max(backup.written.getTime(), nameMs(referenceBackup) + 1))

/**
 * Decides when a backup was really taken.
 * @param witness the backup from `pairMisdatedBackupsWithReferences`, if a trusted key has signed it
 * @param isFutureDated the result of `findFutureDatedBackups` for this backup
 */
export function determineBackupDate(
  backup: Readable,
  witness: Readable | undefined,
  isFutureDated: boolean,
): BackupDateWithClockVerdict {
  const byName: BackupDateWithClockVerdict = {
    ...dateBackupByName(backup.backup),
    ...(isFutureDated && { misdated: 'too-late' }),
  }
  if (!witness) return byName
  const [backupZxid, referenceZxid] = [getBackupZxid(backup.manifest), getBackupZxid(witness.manifest)]
  const hasNewerZxid = backupZxid !== undefined && referenceZxid !== undefined && backupZxid > referenceZxid
  const hasOlderZxid = backupZxid !== undefined && referenceZxid !== undefined && backupZxid < referenceZxid
  if (witness.backup > backup.backup) {
    if (!hasNewerZxid || findPossibleLosses(witness.manifest, backup.manifest).length > 0) return byName
    // The clock may have been right: an upgrade that pauses before its backup takes it later than its name says.
    const isClockWrong = isAfter(backup.written.getTime(), new Date(backup.manifest.finished))
    return { ...byName, takenAt: afterBoth(backup, witness), ...(isClockWrong && { misdated: 'too-early' }) }
  }
  const isNamedTooLate = isAheadOfStoreClock(backup) ? witness.written > backup.written && !hasNewerZxid : hasOlderZxid
  if (!isNamedTooLate) return byName
  return { ...byName, takenAt: new Date(Math.min(backup.written.getTime(), nameMs(witness) - 1)), misdated: 'too-late' }
}
