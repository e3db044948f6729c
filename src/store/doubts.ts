// Finds what has shrunk by much within a week, although no single backup was suspect. Pure.

import { formatCount } from '../base/text/format.ts'
import { type Census, getUnitKey, maxListedUnits, smallestUnit, sumOf } from './census.ts'
import { type CountedPart, type NormalSize, type PartSize, smallestLoss } from './loss.ts'
import { type Manifest, parseBackupIdTime } from './manifest.ts'
import { countNow, formatUnitLoss, isMostGone, listGuardedUnits, locateLoss, nameUnit } from './unit-loss.ts'

export type Peak = NonNullable<Manifest['peaks']>[number]
export type SizeDoubt = NonNullable<Manifest['doubts']>[number]

/** What the last backup has carried forward, so that no older one is read, or needs to be kept. */
export interface RecentSizes {
  readonly peaks: readonly Peak[]
  readonly doubts: readonly SizeDoubt[]
}

/** A week, also if its last backup is late. */
const peakLifetimeMs = 7.5 * 86_400_000
const maxPeaks = 300

export const daysKeptAfterDoubt = 30

function listSizesAsPeaks(part: CountedPart, now: PartSize, { backup, atLeast, census }: NormalSize): readonly Peak[] {
  if (part !== 'znodes') return [{ part, path: '/', had: atLeast, backup }]
  if (!census || !now.census) return []

  const units = listGuardedUnits(now.census, census).map(unit => ({ ...nameUnit(unit), had: unit.atLeast }))
  const smallUnits = census.units.length < maxListedUnits ? [{ path: '/', had: census.others.atLeast }] : []
  return [...units, ...smallUnits].map(size => ({ part, ...size, backup }))
}

function countPeakNow(census: Census, peak: Peak): number {
  if (peak.path !== '/' || peak.application) return countNow(census, peak)
  // Any unit may have been one of the small ones.
  return census.others.atMost + sumOf(census.units, ({ atMost }) => Math.min(atMost, smallestUnit))
}

/** Keeps the largest size of each day. */
function thinOut(largestFirst: readonly Peak[], nowMs: number): readonly Peak[] {
  const recent = largestFirst.filter(({ backup }) => nowMs - parseBackupIdTime(backup).getTime() <= peakLifetimeMs)
  return [...Map.groupBy(recent, ({ backup }) => backup.slice(0, 10)).values()].flatMap(([largest]) => largest ?? [])
}

/** Compares each unit of a part with its largest size of the last week, and with its normal one, however old that is. */
export function findDoubts(
  part: CountedPart,
  now: PartSize,
  normal: NormalSize,
  recent: RecentSizes,
  { limitPercent, nowMs }: { readonly limitPercent: number; readonly nowMs: number },
): RecentSizes {
  const { census } = now
  const latest = listSizesAsPeaks(part, now, normal)
  const carried = recent.peaks.filter(peak => peak.part === part && !census?.uninstalled?.includes(peak.path))
  const [peaks, doubts]: [Peak[], SizeDoubt[]] = [[], []]

  for (const [key, sizes] of Map.groupBy([...latest, ...carried], getUnitKey)) {
    const [unit] = sizes
    if (!unit || (part === 'znodes' && !census)) continue
    const has = census ? countPeakNow(census, unit) : now.atMost
    const isSharp = ({ had }: Peak) => isMostGone(has, had, limitPercent, smallestLoss[part].ofMany)
    const larger = sizes.filter(({ had }) => had > has && had >= smallestLoss[part].ofMany)
    const kept = thinOut(
      larger.toSorted((a, b) => b.had - a.had),
      nowMs,
    )
    peaks.push(...kept)

    const step = latest.find(size => getUnitKey(size) === key && isSharp(size))
    const peak = step ?? kept.find(isSharp)
    if (!peak) continue
    const isKnown = !step && recent.doubts.some(doubt => doubt.part === part && getUnitKey(doubt) === key)
    const at = census && locateLoss(census, normal.census?.units.find(each => getUnitKey(each) === key) ?? peak)
    doubts.push({ ...peak, has, ...(at && { at }), ...(!isKnown && { isNew: true }) })
  }
  return { peaks: peaks.toSorted((a, b) => b.had - a.had).slice(0, maxPeaks), doubts }
}

export const listNewDoubts = ({ doubts = [] }: Pick<Manifest, 'doubts'>): readonly SizeDoubt[] =>
  doubts.filter(({ isNew }) => isNew)

function formatDoubt(doubt: SizeDoubt): string {
  const { part, has, had, backup } = doubt
  const sizes = part === 'znodes' ? formatUnitLoss(doubt) : `${formatCount(has, part.slice(0, -1))}, down from ${had}`
  return `has ${sizes} in ${backup}`
}

/** Returns what a backup holds, as the rest of a sentence about it. */
export const describeDoubts = (doubts: readonly SizeDoubt[]): string =>
  doubts.slice(0, 3).map(formatDoubt).join('; it ')
