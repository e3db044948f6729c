// Finds the units of a tree that have lost much. Pure.

import type { z } from 'zod'
import { formatCount } from '../base/text/format.ts'
import { toPrintableLine } from '../base/text/one-line.ts'
import { findApplicationLayout } from '../formats/zookeeper/applications.ts'
import { getTopLevelPath } from '../formats/zookeeper/znode-path.ts'
import {
  type Census,
  getUnitKey,
  listTopLevelPaths,
  type StoredCensus,
  smallestUnit,
  sumOf,
  type UnitName,
  type UnitSize,
} from './census.ts'
import type { sharpLossSchema } from './sizes-schema.ts'

export type UnitLoss = NonNullable<z.output<typeof sharpLossSchema>['units']>[number]

export const isMostGone = (has: number, had: number, limitPercent: number, smallestLoss = smallestUnit): boolean =>
  (had - has) * 100 > had * limitPercent && had - has >= smallestLoss

export const nameUnit = ({ path, application }: UnitName): UnitName => ({ path, ...(application && { application }) })

export const isCounted = (now: Census, unit: Pick<UnitSize, 'path' | 'topLevel'>): boolean =>
  !listTopLevelPaths(unit).some(path => now.uncounted?.has(path))

/**
 * Returns the most that a unit can have now. Znodes that an application has taken over count in full for the top-level
 * znode that had them, so that being recognized is no loss.
 */
export function countNow(now: Census, unit: UnitName, before?: StoredCensus): number {
  const key = getUnitKey(unit)
  const same = now.units.find(other => getUnitKey(other) === key)
  const own = same ? same[chooseBound(now, before)] : 0
  if (unit.application) return own

  const isNew = (other: UnitName) => !before?.units.some(known => getUnitKey(known) === getUnitKey(other))
  const heirs = now.units.filter(
    other => other.application && listTopLevelPaths(other).includes(unit.path) && isNew(other),
  )
  return own + sumOf(heirs, ({ withRoutine, atMost }) => withRoutine ?? atMost)
}

/** The API may have taken containers for lasting znodes, then or now. */
const chooseBound = (now: Census, before: StoredCensus | undefined) =>
  now.knowsLifetimes && before?.knowsLifetimes ? 'atLeast' : 'atMost'

const findHighestMissing = (now: Census, paths: readonly string[]): string | undefined =>
  paths.flatMap(path => now.findMissing?.(path) ?? []).toSorted((a, b) => a.length - b.length)[0]

/** Returns the deepest path that is known to hold a unit's loss. */
export function locateLoss(now: Census, unit: Pick<UnitSize, 'path' | 'bulk' | 'essentials'>): string {
  const { path, bulk, essentials = [] } = unit
  const missing = findHighestMissing(now, [path, ...essentials, ...(bulk ? [bulk] : [])])
  if (missing !== undefined || bulk === undefined) return missing ?? path
  if (now.hasChildren?.(bulk) === false) return bulk
  return path === '/' ? getTopLevelPath(bulk) : path
}

/** The loss of one topic, collection or table is no more than doubtful: people drop those. */
function judgeUnit(now: Census, before: StoredCensus, unit: UnitSize, limitPercent: number): UnitLoss | undefined {
  const { application, atLeast: had, largestItem = 0, essentials = [] } = unit
  const isKnown = isCounted(now, unit)
  const has = isKnown ? countNow(now, unit, before) : 0
  const lacks = findHighestMissing(now, essentials)
  if (!isKnown) return lacks === undefined ? undefined : { ...nameUnit(unit), has, had, lacks, at: lacks }

  const hasVanished = has === 0 && had >= (application ? 1 : smallestUnit)
  if (lacks === undefined && !hasVanished && !isMostGone(has, had - largestItem, limitPercent)) return undefined
  return { ...nameUnit(unit), has, had, ...(lacks !== undefined && { lacks }), at: locateLoss(now, unit) }
}

/** Judges the small units together, with those that were not counted. */
function judgeRest(now: Census, before: StoredCensus, units: readonly UnitSize[], limit: number): UnitLoss | undefined {
  const bound = chooseBound(now, before)
  const judged = new Set(units.filter(unit => isCounted(now, unit)).map(getUnitKey))
  const isLeft = (unit: UnitSize) => !unit.isCopy && !judged.has(getUnitKey(unit))
  const [earlier, current] = [units.filter(isLeft), now.units.filter(isLeft)]

  const had = before.others.atLeast + sumOf(earlier, ({ atLeast }) => atLeast)
  const has = now.others[bound] + sumOf(current, unit => unit[bound]) + (now.uncounted?.atMost ?? 0)
  const largestItems = sumOf(earlier, ({ largestItem = 0 }) => largestItem)
  return isMostGone(has, had - largestItems, limit) ? { path: '/', has, had, at: '/' } : undefined
}

export const listGuardedUnits = (now: Census, before: StoredCensus): readonly UnitSize[] =>
  before.units.filter(({ path, isCopy }) => !isCopy && !now.uninstalled?.includes(path))

/** With a limit of 100, no unit counts by itself. */
export function findUnitLosses(now: Census, before: StoredCensus, limitPercent: number): UnitLoss[] {
  if (limitPercent >= 100) return []
  const units = listGuardedUnits(now, before)
  const losses = units.map(unit => judgeUnit(now, before, unit, limitPercent))
  return [...losses, judgeRest(now, before, units, limitPercent)].flatMap(loss => loss ?? [])
}

/** Returns words such as ` in Kafka at /kafka`. None for the rest of a tree. */
function formatPlace({ path, application }: UnitName): string {
  if (application === undefined) return path === '/' ? '' : ` in ${toPrintableLine(path)}`
  return ` in ${toPrintableLine(`${findApplicationLayout(application)?.name ?? application} at ${path}`)}`
}

/** Returns words such as `100 znodes in /app, down from 1000`. */
export function formatUnitLoss({ has, had, lacks, ...unit }: UnitLoss): string {
  if (lacks === undefined) return `${formatCount(has, 'znode')}${formatPlace(unit)}, down from ${had}`
  const name = findApplicationLayout(unit.application)?.name ?? 'an application'
  return `no ${toPrintableLine(lacks)}, which ${name} had`
}
