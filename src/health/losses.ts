// Finds the sharp losses that `check` and `status` report: in the cluster, and in its newest backups.

import { suggestAboutLosses } from '../backup/read/loss-advice.ts'
import { suggest } from '../base/text/suggestion.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { type LiveSize, measureLivePart } from '../cluster/discovery/live-sizes.ts'
import {
  type CountedPart,
  describeLosses,
  findLoss,
  formatLoss,
  hasLowerZxid,
  type SharpLoss,
  shrinkLimit,
} from '../store/loss.ts'
import type { NormalSizes } from '../store/normal-size.ts'
import type { CauseFoundByRule, LiveLosses } from './causes/cause.ts'

/** For each part, the id of its check and of its cause. */
export const lossIds = { znodes: 'znodes-lost', apps: 'apps-lost', jobs: 'jobs-lost' } as const

const owners = { znodes: 'ZooKeeper', apps: 'Marathon', jobs: 'Metronome' } as const

export interface LiveComparison {
  readonly size: LiveSize
  readonly cause: CauseFoundByRule | undefined
}

/**
 * Compares one part of the cluster with its normal size. Returns undefined if no backup has counted it.
 * @throws if the service does not answer
 */
export async function compareWithNormal(
  ctx: ClusterContext,
  part: CountedPart,
  { sizes, otherZnodes }: NormalSizes,
): Promise<LiveComparison | undefined> {
  const normal = sizes[part]
  if (!normal) return undefined
  const size = await measureLivePart(ctx, part, normal, otherZnodes)
  const loss = findLoss(part, size, normal, ctx.file.checks.limits[shrinkLimit.id])
  return { size, cause: loss && describeLiveLoss(loss, size) }
}

function describeLiveLoss(loss: SharpLoss, size: LiveSize): CauseFoundByRule {
  const hasStartedAgain = hasLowerZxid(size, loss.normal)
  const zxidText = hasStartedAgain
    ? `. Its zxid is lower too (${size.zxid}, was ${loss.normal.zxid}): it may have come back empty`
    : ''
  const bound = size.atLeast < size.atMost && !loss.isReplaced ? 'at most ' : ''
  return {
    says: `${owners[loss.part]} has ${bound}${formatLoss(loss)}${zxidText}`,
    next: suggestAboutLosses([loss], { hasStartedAgain }),
  }
}

/** Leaves out a part whose service does not answer, which is a cause of its own. */
export async function findLiveLosses(ctx: ClusterContext, normal: NormalSizes | undefined): Promise<LiveLosses> {
  const find = async (part: CountedPart) =>
    normal && (await compareWithNormal(ctx, part, normal).catch(() => undefined))?.cause
  const [znodes, apps, jobs] = await Promise.all([find('znodes'), find('apps'), find('jobs')])
  return { znodes, apps, jobs }
}

export function describeSuspectBackups(openLosses: NormalSizes['openLosses']): CauseFoundByRule | undefined {
  if (openLosses.length === 0) return undefined
  const sentences = [...Map.groupBy(openLosses, ({ backup }) => backup)].map(
    ([backup, losses]) => `Backup ${backup} is suspect: it ${describeLosses(losses)}`,
  )
  return {
    says: sentences.join('. '),
    next: [...suggestAboutLosses(openLosses), suggest`or, if the data is back:  dcosctl backup`],
  }
}
