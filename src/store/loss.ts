// Decides whether znodes, apps or jobs have shrunk sharply. Backups, checks, restores and prune all use this. Pure.

import type { z } from 'zod'
import { formatCount } from '../base/text/format.ts'
import { applicationLayouts } from '../formats/zookeeper/applications.ts'
import { formatHex } from '../formats/zookeeper/damage.ts'
import { getTopLevelPath } from '../formats/zookeeper/znode-path.ts'
import { type Census, maxListedUnits, smallestUnit, sumOf } from './census.ts'
import type { Manifest } from './manifest.ts'
import {
  emptyTreeText,
  findZookeeperContent,
  getBackupChroot,
  getBackupZxid,
  isBackupOfEmptyTree,
  isBackupWithZnodes,
} from './restorable.ts'
import { countedPartSchema, type normalSizeSchema } from './sizes-schema.ts'
import { findUnitLosses, formatUnitLoss, isMostGone } from './unit-loss.ts'

/** The id of the check whose limit applies, and its default in percent, which is our own choice. */
export const shrinkLimit = { id: 'backup-shrunk', usual: 50 }

/** The value of `backup --accept`. */
export const lossRiskName = 'loss'

export const countedParts = countedPartSchema.options
export type CountedPart = (typeof countedParts)[number]
export type NormalSize = z.output<typeof normalSizeSchema>
export type SharpLoss = NonNullable<Manifest['losses']>[number]
export type ByPart<T> = { readonly [P in CountedPart]?: T }

/** Znodes count only if they belong to an application and outlive their session. Where that is unknown, the bounds differ. */
export type PartSize = Pick<NormalSize, 'atLeast' | 'atMost' | 'zxid' | 'topLevel'> & { readonly census?: Census }

export const exactSize = (count: number): Pick<PartSize, 'atLeast' | 'atMost'> => ({ atLeast: count, atMost: count })

/** Fewer than these come and go. But to lose all is a loss, from `ofAll` on. */
export const smallestLoss = {
  znodes: { ofMany: smallestUnit, ofAll: 1 },
  apps: { ofMany: 5, ofAll: 2 },
  jobs: { ofMany: 5, ofAll: 2 },
} as const

/** A zxid only grows, even across a restore. So such a server has started empty, or from old files. */
export const hasLowerZxid = (now: Pick<PartSize, 'zxid'>, before: Pick<PartSize, 'zxid'>): boolean =>
  now.zxid !== undefined && before.zxid !== undefined && BigInt(now.zxid) < BigInt(before.zxid)

/**
 * Returns the loss, if it is certain: the most that there can be now is compared with the least that there was. Znodes
 * are judged by unit. A size without units, as older releases have recorded it, is one unit.
 */
export function findLoss(
  part: CountedPart,
  now: Omit<PartSize, 'atLeast'>,
  normal: NormalSize,
  limitPercent = shrinkLimit.usual,
  countsFew = false,
): SharpLoss | undefined {
  const hasStartedAgain = hasLowerZxid(now, normal) && normal.atLeast > 0
  const [has, had] = [now.atMost, hasStartedAgain ? normal.atMost : normal.atLeast]
  const loss = { part, has, had, normal }
  const { ofMany, ofAll } = smallestLoss[part]
  const isMost = isMostGone(has, had, limitPercent, hasStartedAgain || countsFew ? 1 : ofMany)
  if (hasStartedAgain && (isMost || has === 0)) return loss

  const units = now.census && normal.census && findUnitLosses(now.census, normal.census, limitPercent)
  // What a server has lost by starting from old files is in none of its logs.
  if (units?.[0]) return { ...loss, units: hasStartedAgain ? units.map(({ at: _, ...unit }) => unit) : units }
  if (!units && isMost) return loss

  const toStay = now.census && normal.census ? countToStay(normal.census) : had
  if (has === 0 && toStay >= ofAll) return loss
  const isReplaced = now.topLevel && normal.topLevel?.[0] && !normal.topLevel.some(name => now.topLevel?.includes(name))
  return isReplaced && toStay > 0 && limitPercent < 100 ? { ...loss, isReplaced: true } : undefined
}

const countToStay = ({ units, others }: Census): number =>
  others.atLeast + sumOf(units, ({ atLeast, isCopy }) => (isCopy ? 0 : atLeast))

export const findLosses = (now: ByPart<PartSize>, normal: ByPart<NormalSize>, limitPercent?: number): SharpLoss[] =>
  countedParts.flatMap(
    part => (now[part] && normal[part] && findLoss(part, now[part], normal[part], limitPercent)) ?? [],
  )

/** The losses that make a backup suspect. */
export const listUnacceptedLosses = ({ losses = [], lossAccepted }: Manifest): readonly SharpLoss[] =>
  lossAccepted ? [] : losses

type WithObjects = Pick<Manifest, 'objects' | 'census'>

/** Returns the size of each part that a backup has counted. */
export function measureBackup(backup: WithObjects): ByPart<Omit<NormalSize, 'backup'>> {
  const sizes: { [P in CountedPart]?: Omit<NormalSize, 'backup'> } = {}
  const [tree, zxid] = [measureTree(backup), getBackupZxid(backup)]
  const { census } = backup
  if (tree) sizes.znodes = { ...tree, ...(zxid !== undefined && { zxid: formatHex(zxid) }), ...(census && { census }) }
  for (const { content } of backup.objects) {
    if (content.kind === 'marathon-groups' && content.apps !== undefined) sizes.apps = exactSize(content.apps)
    if (content.kind === 'metronome-jobs' && content.jobs !== undefined) sizes.jobs = exactSize(content.jobs)
  }
  return sizes
}

/** The root, `/zookeeper` and its children. */
const builtInZnodes = 4

function measureTree(backup: WithObjects): Pick<PartSize, 'atLeast' | 'atMost' | 'topLevel'> | undefined {
  const content = findZookeeperContent(backup)
  if (!content) return undefined
  const { lastingZnodes, expiringZnodes = 0, topLevelZnodes, topLevel } = content
  if (lastingZnodes !== undefined)
    return {
      atLeast: Math.max(0, lastingZnodes - expiringZnodes),
      atMost: lastingZnodes,
      ...(topLevel && { topLevel }),
    }
  if (isBackupOfEmptyTree(backup)) return exactSize(0)
  // Before 0.10, a manifest has only the total. For a copy through the API, it also says how many were ephemeral.
  const total = countAllZnodes(backup)
  if (total === undefined) return undefined
  const ephemerals = content.kind === 'zookeeper-znodes' ? content.ephemerals : undefined
  const ofApplications = total - (getBackupChroot(backup) === '' ? builtInZnodes : 1)
  // Each ephemeral znode may have had a container.
  const certain = ephemerals === undefined ? 0 : ofApplications - 2 * ephemerals
  const atLeast = Math.max(certain, topLevelZnodes ?? Number(isBackupWithZnodes(backup)))
  return { atLeast, atMost: Math.max(atLeast, ofApplications, 1) }
}

/** Returns the number of all znodes. Without a quorum, no server has counted them, and the snapshot may be months old. */
export function countAllZnodes(backup: WithObjects): number | undefined {
  const content = findZookeeperContent(backup)
  if (content?.kind !== 'zookeeper-files' || content.atRest === true) return content?.znodes
  return content.znodes ?? content.znodesInSnapshot
}

export const isOfOlderRelease = (backup: WithObjects): boolean =>
  findZookeeperContent(backup)?.lastingZnodes === undefined

/**
 * Returns what may have been lost between two backups. It serves where doubt must protect the earlier one. So a few
 * apps count too, and the totals of znodes do if an older release took either.
 */
export function findPossibleLosses(later: Manifest, earlier: Manifest, limitPercent?: number): readonly SharpLoss[] {
  const goesByTotals = isOfOlderRelease(later) || isOfOlderRelease(earlier)
  const measure = (manifest: Manifest): ReturnType<typeof measureBackup> => {
    const { znodes, ...others } = measureBackup(manifest)
    if (!znodes || !goesByTotals || znodes.atMost === 0) return { ...others, ...(znodes && { znodes }) }
    return { ...others, znodes: { ...znodes, ...exactSize(countAllZnodes(manifest) ?? znodes.atMost) } }
  }
  const [now, before] = [withWhatIsUnknown(measure(later), earlier), measure(earlier)]
  return countedParts.flatMap(part => {
    const normal = before[part] && { ...before[part], backup: earlier.backup }
    const countsFew = part === 'apps' || (part === 'znodes' && goesByTotals)
    return (now[part] && normal && findLoss(part, now[part], normal, limitPercent, countsFew)) ?? []
  })
}

/** A manifest does not say which services were uninstalled since an earlier one, and may not list all units. */
function withWhatIsUnknown(sizes: ByPart<PartSize>, earlier: Manifest): ByPart<PartSize> {
  const { znodes } = sizes
  if (!znodes?.census || !earlier.census) return sizes

  const { census } = znodes
  const uninstalled = earlier.census.units.flatMap(unit =>
    unit.application === applicationLayouts.sdk.id ? unit.path : [],
  )
  const isUnlisted = (path: string) => !census.units.some(unit => getTopLevelPath(unit.path) === path)
  const uncounted = census.units.length >= maxListedUnits && { atMost: 0, has: isUnlisted }
  return { ...sizes, znodes: { ...znodes, census: { ...census, uninstalled, ...(uncounted && { uncounted }) } } }
}

export const isEmptiedTree = ({ part, has }: SharpLoss): boolean => part === 'znodes' && has === 0

const nameBackup = ({ backup, store }: NormalSize): string => `${backup}${store ? ` in store ${store}` : ''}`

const maxNamedUnits = 3

function formatSizes({ part, has, had, isReplaced, units = [] }: SharpLoss): string {
  if (isReplaced) return 'none of the top-level znodes that there were'
  if (units.length === 0 || has === 0) return `${formatCount(has, part.slice(0, -1))}, down from ${had}`
  return units.slice(0, maxNamedUnits).map(formatUnitLoss).join(', and ')
}

/** Returns words such as `100 znodes in /app, down from 1000 in NAME`. */
export function formatLoss(loss: SharpLoss): string {
  const { normal, has, units = [] } = loss
  const unnamed = has === 0 ? 0 : units.length - maxNamedUnits
  const more = unnamed > 0 ? `, and losses in ${formatCount(unnamed, 'more place')}` : ''
  return `${formatSizes(loss)} ${normal.isAfterRestore ? 'after the last restore' : `in ${nameBackup(normal)}`}${more}`
}

/** Returns what a backup holds, as the rest of a sentence about it. */
export const describeLosses = (losses: readonly SharpLoss[]): string =>
  losses
    .map(loss =>
      isEmptiedTree(loss) ? `${emptyTreeText}, unlike ${nameBackup(loss.normal)}` : `has ${formatLoss(loss)}`,
    )
    .join('; it ')
