// The sizes of a tree's units: as they are measured, and as a manifest keeps them. Pure.

import type { z } from 'zod'
import { findApplicationLayout } from '../formats/zookeeper/applications.ts'
import type { LastingZnodeTracker } from '../formats/zookeeper/lasting-znodes.ts'
import { znodeKeyToPath } from '../formats/zookeeper/print-tree.ts'
import { divideIntoUnits, type TreeUnit } from '../formats/zookeeper/tree-units.ts'
import { getTopLevelPath, listAncestors, pathToByteString } from '../formats/zookeeper/znode-path.ts'
import type { censusSchema } from './sizes-schema.ts'

export type StoredCensus = z.output<typeof censusSchema>
export type UnitSize = StoredCensus['units'][number]
export type UnitName = Pick<UnitSize, 'path' | 'application'>

/** A census of a tree that is at hand knows more than a stored one, and lists all units. */
export interface Census extends Omit<StoredCensus, 'units'> {
  readonly units: readonly (UnitSize & { readonly withRoutine?: number })[]
  /** Returns the highest znode that is missing on the way to this one. */
  findMissing?(path: string): string | undefined
  hasChildren?(path: string): boolean
  /** Set if a part of the tree was not counted. Its units are not listed. */
  readonly uncounted?: { readonly atMost: number; has(topLevelPath: string): boolean }
  /** The roots of DC/OS' services that were uninstalled. */
  readonly uninstalled?: readonly string[]
}

/** A path that `restore --into` has made, with its size when a backup first saw it. */
export interface Copy {
  readonly path: string
  readonly atMost?: number
}

/** Fewer znodes than these come and go. */
export const smallestUnit = 10
export const maxListedUnits = 100
const maxListedTopLevel = 50
const maxListedPathLength = 300

/** ClickHouse is one unit, wherever its tables are. */
export const getUnitKey = ({ path, application = '' }: UnitName): string =>
  findApplicationLayout(application)?.itemPattern === '' ? application : `${application}${path}`

export const listTopLevelPaths = ({ path, topLevel }: Pick<UnitSize, 'path' | 'topLevel'>): readonly string[] =>
  topLevel ?? [getTopLevelPath(path)]

export const sumOf = <T>(items: readonly T[], count: (item: T) => number): number =>
  items.reduce((sum, item) => sum + count(item), 0)

/** A copy that has grown or has had sessions is in use, and is guarded like any other tree. */
export function takeCensus(tree: LastingZnodeTracker, copies: readonly Copy[] = []): Census {
  const copyByKey = new Map(copies.map(copy => [pathToByteString(copy.path), copy]))
  const units = divideIntoUnits(tree, [...copyByKey.keys()])
  const inUse = units.flatMap(({ path, atMost, hasHadEphemerals }) => {
    const copy = copyByKey.get(path)
    return copy && (hasHadEphemerals || atMost > (copy.atMost ?? atMost)) ? copy : []
  })
  if (inUse.length > 0)
    return takeCensus(
      tree,
      copies.filter(copy => !inUse.includes(copy)),
    )

  return {
    units: units.map(unit => ({ ...toUnitSize(unit), ...(copyByKey.has(unit.path) && { isCopy: true }) })),
    others: { atLeast: 0, atMost: 0 },
    ...(tree.knowsLifetimes && { knowsLifetimes: true }),
    findMissing: path => [...listAncestors(path), path].find(each => each !== '/' && !tree.has(pathToByteString(each))),
    hasChildren: path => tree.countChildren(pathToByteString(path)) > 0,
  }
}

const isListable = (path: string): boolean => path.length <= maxListedPathLength && !/[\r\n]/.test(path)

function toUnitSize(unit: TreeUnit): Census['units'][number] {
  const { path, layout, atLeast, atMost, withRoutine, largestItem, bulk, topLevel, essentials } = unit
  return {
    path: znodeKeyToPath(path),
    ...(layout && { application: layout.id }),
    atLeast,
    atMost,
    withRoutine,
    ...(largestItem > 0 && { largestItem }),
    ...(bulk !== undefined && bulk !== path && isListable(bulk) && { bulk: znodeKeyToPath(bulk) }),
    ...(path === '/' && { topLevel: [...topLevel].map(znodeKeyToPath).sort() }),
    ...(essentials.length > 0 && { essentials: essentials.map(znodeKeyToPath) }),
  }
}

/** Lists copies, applications and the largest other units, and sums the rest up. */
export function toStoredCensus({ units, others, knowsLifetimes }: Census): StoredCensus {
  const rank = ({ isCopy, application }: UnitSize) => (isCopy ? 2 : Number(application !== undefined))
  const listed = units
    .filter(unit => rank(unit) > 0 || unit.atMost >= smallestUnit)
    .filter(({ path, topLevel = [] }) => topLevel.length <= maxListedTopLevel && [path, ...topLevel].every(isListable))
    .toSorted((a, b) => rank(b) - rank(a) || b.atMost - a.atMost || (a.path < b.path ? -1 : 1))
    .slice(0, maxListedUnits)
  const sumOfOthers = (bound: 'atLeast' | 'atMost') =>
    others[bound] + sumOf(units, unit => unit[bound]) - sumOf(listed, unit => unit[bound])

  return {
    units: listed.map(({ withRoutine: _, ...unit }) => unit),
    others: { atLeast: sumOfOthers('atLeast'), atMost: sumOfOthers('atMost') },
    ...(knowsLifetimes && { knowsLifetimes }),
  }
}

export const listCopies = (census: StoredCensus | undefined): readonly Copy[] =>
  (census?.units ?? []).flatMap(({ path, atMost, isCopy }) => (isCopy ? { path, atMost } : []))
