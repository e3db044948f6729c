// Decides which size is the normal one after a restore. Pure.

import { isAtOrBelow } from '../formats/zookeeper/znode-path.ts'
import { type Census, type StoredCensus, toStoredCensus, type UnitSize } from './census.ts'
import { type CountedPart, findLoss, type NormalSize, type PartSize, type SharpLoss } from './loss.ts'
import { isCounted, isMostGone, type UnitLoss } from './unit-loss.ts'

interface PartAfterRestore {
  readonly part: CountedPart
  readonly normal: NormalSize
  /** Undefined if its service does not answer. */
  readonly live: (PartSize & { readonly isInDoubt?: true }) | undefined
  /** What the newest backup lacks. */
  readonly openLoss: SharpLoss | undefined
  readonly limitPercent: number
}

interface Restore {
  /** The path that it has written. */
  readonly path: string
  /** How much a restore of only some of the part has deleted. Undefined for a restore of all of it. */
  readonly deleted: number | undefined
}

const isTouched = (unit: Pick<UnitSize, 'path' | 'topLevel'>, { path }: Restore): boolean =>
  (unit.topLevel ?? [unit.path]).some(root => isAtOrBelow(root, path) || isAtOrBelow(path, root))

/** Who restores the most urgent path first has not accepted the loss of the others. */
function leavesLossOpen(after: PartAfterRestore, restore: Restore, loss: SharpLoss | undefined): boolean {
  const { part, normal, live, openLoss, limitPercent } = after
  const { path, deleted } = restore
  if (deleted === undefined) return false
  if (!live) return true

  const { census } = live
  if (!census || !normal.census) {
    const wasLostBefore = loss && findLoss(part, { ...live, atMost: live.atMost + deleted }, normal, limitPercent)
    return wasLostBefore !== undefined || (live.isInDoubt === true && deleted === 0)
  }

  const isOwnDoing = (unit: UnitLoss) =>
    deleted > 0 && isTouched(unit, restore) && !isMostGone(unit.has + deleted, unit.had, limitPercent)
  if (loss && !(loss.units?.every(isOwnDoing) ?? loss.has + deleted >= loss.had)) return true

  // A unit that is too large to be counted now is back only if the place of its loss was restored.
  const placesOfLoss = normal.census.units
    .filter(unit => openLoss && !isCounted(census, unit))
    .flatMap(unit => (openLoss?.units ?? [{ ...unit, at: unit.path }]).filter(lost => lost.path === unit.path))
  return placesOfLoss.some(lost => !isAtOrBelow(lost.at ?? lost.path, path))
}

/** Takes the units that the restore has touched from the live tree. Those that were not counted wait for a backup. */
function mergeCensus(before: StoredCensus, live: Census, restore: Restore): StoredCensus {
  const now = toStoredCensus(live)
  const units = [
    ...before.units.filter(unit => !isTouched(unit, restore)),
    ...now.units.filter(unit => isTouched(unit, restore)),
  ]
  return { units, others: now.others.atLeast < before.others.atLeast ? now.others : before.others }
}

/** Returns undefined if the normal size stays, and so does any open loss. `loss` is what the new size accepts. */
export function findSizeAfterRestore(
  after: PartAfterRestore,
  restore: Restore,
): { readonly size: NormalSize; readonly loss?: SharpLoss | undefined } | undefined {
  const { part, normal, live, openLoss, limitPercent } = after
  const loss = live && findLoss(part, live, normal, limitPercent)
  if (leavesLossOpen(after, restore, loss)) return undefined

  // New servers may count from a lower zxid, which must not look like a loss.
  const { zxid: _zxid, topLevel: _topLevel, census: before, ...origin } = normal
  const { atLeast = 0, atMost = 0, zxid, topLevel, census } = live ?? {}
  const base = { ...origin, ...(zxid && { zxid }), ...(topLevel && { topLevel }) }

  const isUnseen = (unit: UnitSize) => census !== undefined && isTouched(unit, restore) && !isCounted(census, unit)
  const mayHaveShrunk = restore.deleted !== 0 && (live?.isInDoubt || before?.units.some(isUnseen))
  if (live && !loss && !mayHaveShrunk) return openLoss && { size: { ...base, ...(before && { census: before }) } }

  const merged = before && census && mergeCensus(before, census, restore)
  return { size: { ...base, atLeast, atMost, ...(merged && { census: merged }), isAfterRestore: true }, loss }
}
