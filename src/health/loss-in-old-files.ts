// Warns before ZooKeeper's old files are deleted while a loss is open: they may be the last copy of what was lost.

import { findOpenLoss } from '../backup/read/open-losses.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'

/** Returns undefined if no loss is known, in the cluster or in its newest backups. */
export async function describeLossInOldFiles(ctx: ClusterContext): Promise<string | undefined> {
  const loss = await findOpenLoss(ctx)
  if (loss === 'unknown')
    return "dcosctl can't read the backups, so it can't tell whether znodes were lost lately. If so, the old files may hold them."
  if (!loss) return undefined

  return `${loss.message}. The old files may hold the lost znodes: copy them elsewhere first, unless a backup has those.`
}
