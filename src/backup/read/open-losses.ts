// Finds the losses that `check`, `status` and plans report: in the cluster, and in its newest backups.

import { OperationError } from '../../base/errors.ts'
import type { ProblemWithSuggestions } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { type LiveSize, measureLivePart } from '../../cluster/discovery/live-sizes.ts'
import { findNormalSizesInStores } from '../../cluster/discovery/store/newest-backup.ts'
import type { HasClusterKind } from '../../plan/facts/cluster-kind.ts'
import {
  type CountedPart,
  describeLosses,
  findLoss,
  formatLoss,
  hasLowerZxid,
  type SharpLoss,
  shrinkLimit,
} from '../../store/loss.ts'
import type { NormalSizes } from '../../store/normal-size.ts'
import { formatDoubtful, suggestAboutDoubts, suggestAboutLosses } from './loss-advice.ts'

/** For each part, the id of its check and of its cause. */
export const lossIds = { znodes: 'znodes-lost', apps: 'apps-lost', jobs: 'jobs-lost' } as const

const owners = { znodes: 'ZooKeeper', apps: 'Marathon', jobs: 'Metronome' } as const

const backUpAgain = suggest`or, if the data is back:  dcosctl backup`

export interface LiveComparison {
  readonly size: LiveSize
  readonly cause: ProblemWithSuggestions | undefined
}

/**
 * Compares one part of the cluster with its normal size. Returns undefined if no backup has counted it.
 * @throws if the service does not answer
 */
export async function compareWithNormal(
  ctx: ClusterContext,
  part: CountedPart,
  normalSizes: NormalSizes,
): Promise<LiveComparison | undefined> {
  const normal = normalSizes.sizes[part]
  if (!normal) return undefined
  const size = await measureLivePart(ctx, part, normal, normalSizes)
  const loss = findLoss(part, size, normal, ctx.file.checks.limits[shrinkLimit.id])
  return { size, cause: loss && describeLiveLoss(ctx.file, loss, size) }
}

function describeLiveLoss(cluster: HasClusterKind, loss: SharpLoss, size: LiveSize): ProblemWithSuggestions {
  const hasStartedAgain = hasLowerZxid(size, loss.normal)
  const zxidText = hasStartedAgain
    ? `. Its zxid is lower too (${size.zxid}, was ${loss.normal.zxid}): it may have come back empty`
    : ''
  const bound = size.atLeast < size.atMost && !loss.isReplaced && !loss.units?.[0]?.lacks ? 'at most ' : ''
  return {
    message: `${owners[loss.part]} has ${bound}${formatLoss(loss)}${zxidText}`,
    suggestions: suggestAboutLosses(cluster, [loss], { hasStartedAgain }),
  }
}

/** Leaves out a part whose service does not answer, which is a cause of its own. */
export async function findLiveLosses(
  ctx: ClusterContext,
  normal: NormalSizes | undefined,
): Promise<{ readonly [P in CountedPart]: ProblemWithSuggestions | undefined }> {
  const find = async (part: CountedPart) =>
    normal && (await compareWithNormal(ctx, part, normal).catch(() => undefined))?.cause
  const [znodes, apps, jobs] = await Promise.all([find('znodes'), find('apps'), find('jobs')])
  return { znodes, apps, jobs }
}

export function describeSuspectBackups(
  cluster: HasClusterKind,
  openLosses: NormalSizes['openLosses'],
): ProblemWithSuggestions | undefined {
  if (openLosses.length === 0) return undefined
  const sentences = [...Map.groupBy(openLosses, ({ backup }) => backup)].map(
    ([backup, losses]) => `Backup ${backup} is suspect: it ${describeLosses(losses)}`,
  )
  return {
    message: sentences.join('. '),
    suggestions: [...suggestAboutLosses(cluster, openLosses), backUpAgain],
  }
}

export function describeDoubtfulBackup(
  cluster: HasClusterKind,
  { doubts }: NormalSizes,
): ProblemWithSuggestions | undefined {
  const [first] = doubts
  if (!first) return undefined
  return {
    message: formatDoubtful(first.foundIn, doubts),
    suggestions: [...suggestAboutDoubts(cluster, doubts), backUpAgain],
  }
}

/** A silent store or server must not hold up the cure of an outage. */
const timeoutMs = 15_000

const inTime = <T>(answer: Promise<T>): Promise<T | undefined> =>
  withTimeLimit(timeoutMs, answer, () => new OperationError('no answer')).catch(() => undefined)

/** Returns a loss of the cluster or of its newest backups, or `unknown` if the backups can't be read. */
export async function findOpenLoss(ctx: ClusterContext): Promise<ProblemWithSuggestions | 'unknown' | undefined> {
  if (ctx.file.store === undefined) return undefined

  const normalSizes = await inTime(findNormalSizesInStores(ctx))
  if (!normalSizes) return 'unknown'

  const live = await inTime(findLiveLosses(ctx, normalSizes))
  return live?.znodes ?? live?.apps ?? live?.jobs ?? describeSuspectBackups(ctx.file, normalSizes.openLosses)
}
