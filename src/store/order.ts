// The one order of backups. Pure.
// A backup's name says when it was taken. A wrong clock makes that false, so two more witnesses are heard: the time at
// which the store received it, and ZooKeeper's zxid, which only grows, also across a restore. Neither is enough alone:
// a copy arrives late, and a ZooKeeper that was wiped counts from 0.
import { type Manifest, takenAt } from './manifest.ts'
import { hasShrunk } from './shrunk.ts'

/** Between the clocks of two machines. */
export const maxClockSkewMs = 15 * 60 * 1000

export interface Dated {
  readonly backup: string
  /** Its place in the order: the time in its name, unless that is known to be wrong. */
  readonly takenAt: Date
}

export interface Dating extends Dated {
  /** How the time in its name is wrong, if it is. */
  readonly misdated?: 'too-early' | 'too-late'
}

export const oldestFirst = (a: Dated, b: Dated): number =>
  a.takenAt.getTime() - b.takenAt.getTime() || Number(a.backup > b.backup) - Number(a.backup < b.backup)

export const datedByName = (backup: string): Dated => ({ backup, takenAt: takenAt(backup) })

interface Received {
  readonly backup: string
  /** When the store received its manifest, by the store's own clock. */
  readonly written: Date
}

type Readable = Received & { readonly manifest: Manifest }

const nameMs = ({ backup }: Received): number => takenAt(backup).getTime()
const isAfter = (ms: number, time: Date): boolean => ms > time.getTime() + maxClockSkewMs
export const isAheadOfStore = (one: Received): boolean => isAfter(nameMs(one), one.written)

/**
 * For each backup whose name the listing puts in doubt, the backup to compare it with.
 * @param byName sorted by name
 */
export function findWitnesses<T extends Received>(byName: readonly T[], now: Date): ReadonlyMap<string, T> {
  const witnesses = new Map<string, T>()
  // Dated too late? Then one with an earlier name has arrived after it: that holds whatever the store's clock says.
  // If only this host doubts the name, compare it with the last one before it that the clocks agree about.
  let plausible: T | undefined
  const arrivedLater: T[] = []
  for (const one of byName) {
    const isArrivalCredible = !isAfter(one.written.getTime(), now)
    if (isArrivalCredible) arrivedLater.length = arrivedLater.findLastIndex(({ written }) => written > one.written) + 1
    const isAhead = isAheadOfStore(one) || isAfter(nameMs(one), now)
    const witness = isAheadOfStore(one) ? arrivedLater.at(-1) : plausible
    if (isAhead && witness) witnesses.set(one.backup, witness)
    if (isArrivalCredible) arrivedLater.push(one)
    if (isArrivalCredible && !isAhead) plausible = one
  }
  // Dated too early? Then one with a later name was there before it.
  let latest: T | undefined
  for (const one of byName.toSorted((a, b) => a.written.getTime() - b.written.getTime())) {
    if (isAheadOfStore(one)) continue
    if (!latest || one.backup > latest.backup) latest = one
    else if (isAfter(one.written.getTime(), takenAt(one.backup))) witnesses.set(one.backup, latest)
  }
  return witnesses
}

/** More than any mistake about a time zone. */
const maxLeapMs = 27 * 60 * 60 * 1000

/**
 * Returns the backups whose name is later than the store's time, if the name is to blame: this host's clock doubts it,
 * too, or names have leapt ahead while the store's clock went on. Otherwise the store's clock may just be behind.
 * @param byName sorted by name
 */
export function findDatedInFuture(byName: readonly Received[], now: Date): ReadonlySet<string> {
  const aheadMs = (one: Received) => Math.max(0, nameMs(one) - one.written.getTime())
  const found = new Set<string>()
  let before: Received | undefined
  for (const one of byName) {
    const hasLeapt = before && one.written >= before.written && aheadMs(one) - aheadMs(before) > maxLeapMs
    if (hasLeapt || (isAheadOfStore(one) && isAfter(nameMs(one), now))) found.add(one.backup)
    else before = one
  }
  return found
}

/** No later than this, whatever its manifest says: so the newest backups are found without reading all. */
export const latestDating = (one: Received, witness: Received | undefined): Dated => ({
  backup: one.backup,
  takenAt: witness && witness.backup > one.backup ? afterBoth(one, witness) : takenAt(one.backup),
})

const afterBoth = (one: Received, witness: Received): Date =>
  new Date(Math.max(one.written.getTime(), nameMs(witness) + 1))

/**
 * @param witness from `findWitnesses`, if a trusted key has signed it
 * @param isInFuture from `findDatedInFuture`
 */
export function dateBackup(one: Readable, witness: Readable | undefined, isInFuture: boolean): Dating {
  const byName: Dating = { ...datedByName(one.backup), ...(isInFuture && { misdated: 'too-late' }) }
  if (!witness) return byName
  const [own, other] = [zxidIn(one.manifest), zxidIn(witness.manifest)]
  const isNewerState = own !== undefined && other !== undefined && own > other
  const isOlderState = own !== undefined && other !== undefined && own < other
  if (witness.backup > one.backup) {
    if (!isNewerState || hasShrunk(one.manifest, witness.manifest)) return byName
    // An upgrade that pauses before its backup takes it late, by a right clock.
    const isClockWrong = isAfter(one.written.getTime(), new Date(one.manifest.finished))
    return { ...byName, takenAt: afterBoth(one, witness), ...(isClockWrong && { misdated: 'too-early' }) }
  }
  const isOvertaken = isAheadOfStore(one) ? witness.written > one.written && !isNewerState : isOlderState
  if (!isOvertaken) return byName
  return { ...byName, takenAt: new Date(Math.min(one.written.getTime(), nameMs(witness) - 1)), misdated: 'too-late' }
}

/** The state of ZooKeeper in it. */
export function zxidIn({ objects }: Manifest): bigint | undefined {
  const [zxid] = objects.flatMap(({ content }) => {
    if (content.kind === 'zookeeper-files') return [content.exactAt]
    return content.kind === 'zookeeper-znodes' ? [content.zxid ?? content.last] : []
  })
  return typeof zxid === 'string' && /^0x[0-9a-f]+$/.test(zxid) ? BigInt(zxid) : undefined
}
