// Defines the order of backups. Pure. A backup's name says when it was taken, but a wrong clock falsifies that. So two
// more sources are used: the time at which the store received it, and ZooKeeper's zxid, which only grows, even across a
// restore. Neither is enough alone: a copy arrives late, and a wiped ZooKeeper counts from 0.
import { type Manifest, parseBackupIdTime } from './manifest.ts'
import { hasBackupShrunkSharply } from './shrunk.ts'

/** The tolerated difference between the clocks of two machines. */
export const maxClockSkewMs = 15 * 60 * 1000

export interface DatedBackup {
  readonly backup: string
  /** The time by which the backup is sorted: the time in its name, unless that is known to be wrong. */
  readonly takenAt: Date
}

export interface BackupDateWithClockVerdict extends DatedBackup {
  /** Set if the time in the backup's name is wrong, and says in which direction. */
  readonly misdated?: 'too-early' | 'too-late'
}

export const compareBackupsOldestFirst = (a: DatedBackup, b: DatedBackup): number =>
  a.takenAt.getTime() - b.takenAt.getTime() || Number(a.backup > b.backup) - Number(a.backup < b.backup)

export const dateBackupByName = (backup: string): DatedBackup => ({ backup, takenAt: parseBackupIdTime(backup) })

interface Received {
  readonly backup: string
  /** When the store received its manifest, by the store's own clock. */
  readonly written: Date
}

type Readable = Received & { readonly manifest: Manifest }

const nameMs = ({ backup }: Received): number => parseBackupIdTime(backup).getTime()
const isAfter = (ms: number, time: Date): boolean => ms > time.getTime() + maxClockSkewMs
export const isAheadOfStoreClock = (one: Received): boolean => isAfter(nameMs(one), one.written)

/**
 * For each backup whose name conflicts with the store's timestamps, returns the backup to compare it with.
 * @param byName the backups, sorted by name
 */
export function pairMisdatedBackupsWithReferences<T extends Received>(
  byName: readonly T[],
  now: Date,
): ReadonlyMap<string, T> {
  const witnesses = new Map<string, T>()
  // A backup may be dated too late if one with an earlier name arrived after it, whatever the store's clock says. If
  // only this host doubts the name, compare it with the last earlier backup on which the clocks agree.
  let plausible: T | undefined
  const arrivedLater: T[] = []
  for (const one of byName) {
    const isArrivalCredible = !isAfter(one.written.getTime(), now)
    if (isArrivalCredible) arrivedLater.length = arrivedLater.findLastIndex(({ written }) => written > one.written) + 1
    const isAhead = isAheadOfStoreClock(one) || isAfter(nameMs(one), now)
    const witness = isAheadOfStoreClock(one) ? arrivedLater.at(-1) : plausible
    if (isAhead && witness) witnesses.set(one.backup, witness)
    if (isArrivalCredible) arrivedLater.push(one)
    if (isArrivalCredible && !isAhead) plausible = one
  }
  // A backup may be dated too early if one with a later name arrived before it.
  let latest: T | undefined
  for (const one of byName.toSorted((a, b) => a.written.getTime() - b.written.getTime())) {
    if (isAheadOfStoreClock(one)) continue
    if (!latest || one.backup > latest.backup) latest = one
    else if (isAfter(one.written.getTime(), parseBackupIdTime(one.backup))) witnesses.set(one.backup, latest)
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
 * @param byName the backups, sorted by name
 */
export function findFutureDatedBackups(byName: readonly Received[], now: Date): ReadonlySet<string> {
  const aheadMs = (one: Received) => Math.max(0, nameMs(one) - one.written.getTime())
  const found = new Set<string>()
  let before: Received | undefined
  for (const one of byName) {
    const hasLeapt = before && one.written >= before.written && aheadMs(one) - aheadMs(before) > maxLeapMs
    if (hasLeapt || (isAheadOfStoreClock(one) && isAfter(nameMs(one), now))) found.add(one.backup)
    else before = one
  }
  return found
}

/**
 * Returns an upper bound for a backup's date without reading its manifest, so that the newest backups are found without
 * reading all.
 */
export const getLatestPossibleBackupDate = (one: Received, witness: Received | undefined): DatedBackup => ({
  backup: one.backup,
  takenAt: witness && witness.backup > one.backup ? afterBoth(one, witness) : parseBackupIdTime(one.backup),
})

const afterBoth = (one: Received, witness: Received): Date =>
  new Date(Math.max(one.written.getTime(), nameMs(witness) + 1))

/**
 * Decides when a backup was really taken.
 * @param witness the backup from `pairMisdatedBackupsWithReferences`, if a trusted key has signed it
 * @param isInFuture the result of `findFutureDatedBackups` for this backup
 */
export function determineBackupDate(
  one: Readable,
  witness: Readable | undefined,
  isInFuture: boolean,
): BackupDateWithClockVerdict {
  const byName: BackupDateWithClockVerdict = {
    ...dateBackupByName(one.backup),
    ...(isInFuture && { misdated: 'too-late' }),
  }
  if (!witness) return byName
  const [own, other] = [getBackupZxid(one.manifest), getBackupZxid(witness.manifest)]
  const isNewerState = own !== undefined && other !== undefined && own > other
  const isOlderState = own !== undefined && other !== undefined && own < other
  if (witness.backup > one.backup) {
    if (!isNewerState || hasBackupShrunkSharply(one.manifest, witness.manifest)) return byName
    // The clock may have been right: an upgrade that pauses before its backup takes it later than its name says.
    const isClockWrong = isAfter(one.written.getTime(), new Date(one.manifest.finished))
    return { ...byName, takenAt: afterBoth(one, witness), ...(isClockWrong && { misdated: 'too-early' }) }
  }
  const isOvertaken = isAheadOfStoreClock(one) ? witness.written > one.written && !isNewerState : isOlderState
  if (!isOvertaken) return byName
  return { ...byName, takenAt: new Date(Math.min(one.written.getTime(), nameMs(witness) - 1)), misdated: 'too-late' }
}

/** Returns the zxid of the ZooKeeper state in the backup. */
export function getBackupZxid({ objects }: Manifest): bigint | undefined {
  const [zxid] = objects.flatMap(({ content }) => {
    if (content.kind === 'zookeeper-files') return [content.exactAt]
    return content.kind === 'zookeeper-znodes' ? [content.zxid ?? content.last] : []
  })
  return typeof zxid === 'string' && /^0x[0-9a-f]+$/.test(zxid) ? BigInt(zxid) : undefined
}
