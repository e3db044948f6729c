// Warns before ZooKeeper's old files are deleted while a loss is open: they may be the last copy of what was lost.

import { errorMessage, OperationError } from '../base/errors.ts'
import { withTimeLimit } from '../base/time-limit.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { findNormalSizesInStores } from '../cluster/discovery/newest-backup.ts'
import { describeSuspectBackups, findLiveLosses } from './losses.ts'

/** A silent store or server must not hold up the cure of an outage. */
const timeoutMs = 15_000

const inTime = <T>(answer: Promise<T>): Promise<T> =>
  withTimeLimit(timeoutMs, answer, () => new OperationError('no answer'))

/** Returns undefined if no loss is known, in the cluster or in its newest backups. */
export async function describeLossInOldFiles(ctx: ClusterContext): Promise<string | undefined> {
  if (ctx.file.store === undefined) return undefined

  const normalSizes = await inTime(findNormalSizesInStores(ctx)).catch(errorMessage)
  if (typeof normalSizes === 'string')
    return "dcosctl can't read the backups, so it can't tell whether znodes were lost lately. If so, the old files may hold them."

  const live = await inTime(findLiveLosses(ctx, normalSizes)).catch(() => undefined)
  const loss = live?.znodes ?? live?.apps ?? live?.jobs ?? describeSuspectBackups(normalSizes.openLosses)
  if (!loss) return undefined

  return `${loss.says}. The old files may hold the lost znodes: copy them elsewhere first, unless a backup has those.`
}
