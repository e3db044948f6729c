// Decides whether znodes, apps or jobs have shrunk sharply. Backups, checks, restores and prune all use this. Pure.

import type { z } from 'zod'
import { formatCount } from '../base/text/format.ts'
import { formatHex } from '../formats/zookeeper/damage.ts'
import { countedPartSchema, type Manifest, type normalSizeSchema } from './manifest.ts'
import {
  emptyTreeText,
  findZookeeperContent,
  getBackupChroot,
  getBackupZxid,
  isBackupOfEmptyTree,
  isBackupWithZnodes,
} from './restorable.ts'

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
export type PartSize = Pick<NormalSize, 'atLeast' | 'atMost' | 'zxid' | 'topLevel'>

export const exactSize = (count: number): PartSize => ({ atLeast: count, atMost: count })

/** Fewer than these come and go. But to lose all is a loss, from `ofAll` on. */
const smallestLoss = {
  znodes: { ofMany: 10, ofAll: 1 },
  apps: { ofMany: 5, ofAll: 2 },
  jobs: { ofMany: 5, ofAll: 2 },
} as const

/** A zxid only grows, even across a restore. So such a server has started empty, or from old files. */
export const hasLowerZxid = (now: Pick<PartSize, 'zxid'>, before: PartSize): boolean =>
  now.zxid !== undefined && before.zxid !== undefined && BigInt(now.zxid) < BigInt(before.zxid)

/** Returns the loss, if it is certain: the most that there can be now is compared with the least that there was. */
export function findLoss(
  part: CountedPart,
  now: Omit<PartSize, 'atLeast'>,
  normal: NormalSize,
  limitPercent = shrinkLimit.usual,
  countsFew = false,
): SharpLoss | undefined {
  const hasStartedAgain = hasLowerZxid(now, normal) && normal.atLeast > 0
  const [has, had] = [now.atMost, hasStartedAgain ? normal.atMost : normal.atLeast]
  const { ofMany, ofAll } = smallestLoss[part]
  const isMost = (had - has) * 100 > had * limitPercent && (had - has >= ofMany || hasStartedAgain || countsFew)
  if (isMost || (has === 0 && had >= ofAll)) return { part, has, had, normal }
  const isReplaced = now.topLevel && normal.topLevel?.[0] && !normal.topLevel.some(name => now.topLevel?.includes(name))
  // In a queue, they all come and go.
  return isReplaced && had > 0 && limitPercent < 100 ? { part, has, had, normal, isReplaced: true } : undefined
}

export const findLosses = (now: ByPart<PartSize>, normal: ByPart<NormalSize>, limitPercent?: number): SharpLoss[] =>
  countedParts.flatMap(
    part => (now[part] && normal[part] && findLoss(part, now[part], normal[part], limitPercent)) ?? [],
  )

/** The losses that make a backup suspect. */
export const listUnacceptedLosses = ({ losses = [], lossAccepted }: Manifest): readonly SharpLoss[] =>
  lossAccepted ? [] : losses

type WithObjects = Pick<Manifest, 'objects'>

/** Returns the size of each part that a backup has counted. */
export function measureBackup(backup: WithObjects): ByPart<PartSize> {
  const sizes: { [P in CountedPart]?: PartSize } = {}
  const [tree, zxid] = [measureTree(backup), getBackupZxid(backup)]
  if (tree) sizes.znodes = { ...tree, ...(zxid !== undefined && { zxid: formatHex(zxid) }) }
  for (const { content } of backup.objects) {
    if (content.kind === 'marathon-groups' && content.apps !== undefined) sizes.apps = exactSize(content.apps)
    if (content.kind === 'metronome-jobs' && content.jobs !== undefined) sizes.jobs = exactSize(content.jobs)
  }
  return sizes
}

/** The root, `/zookeeper` and its children. */
const builtInZnodes = 4

function measureTree(backup: WithObjects): PartSize | undefined {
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
  const measure = (manifest: Manifest): ByPart<PartSize> => {
    const { znodes, ...others } = measureBackup(manifest)
    if (!znodes || !goesByTotals || znodes.atMost === 0) return { ...others, ...(znodes && { znodes }) }
    return { ...others, znodes: { ...znodes, ...exactSize(countAllZnodes(manifest) ?? znodes.atMost) } }
  }
  const [now, before] = [measure(later), measure(earlier)]
  return countedParts.flatMap(part => {
    const normal = before[part] && { ...before[part], backup: earlier.backup }
    const countsFew = part === 'apps' || (part === 'znodes' && goesByTotals)
    return (now[part] && normal && findLoss(part, now[part], normal, limitPercent, countsFew)) ?? []
  })
}

export const isEmptiedTree = ({ part, has }: SharpLoss): boolean => part === 'znodes' && has === 0

const nameBackup = ({ backup, store }: NormalSize): string => `${backup}${store ? ` in store ${store}` : ''}`

/** Returns words such as `100 znodes, down from 1000 in NAME`. */
export const formatLoss = ({ part, has, had, normal, isReplaced }: SharpLoss): string =>
  `${isReplaced ? 'none of the top-level znodes that there were' : `${formatCount(has, part.slice(0, -1))}, down from ${had}`} ${normal.isAfterRestore ? 'after the last restore' : `in ${nameBackup(normal)}`}`

/** Returns what a backup holds, as the rest of a sentence about it. */
export const describeLosses = (losses: readonly SharpLoss[]): string =>
  losses
    .map(loss =>
      isEmptiedTree(loss) ? `${emptyTreeText}, unlike ${nameBackup(loss.normal)}` : `has ${formatLoss(loss)}`,
    )
    .join('; it ')
