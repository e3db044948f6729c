// Picks the run for `run resume` and `run abandon` if you name none.

import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { findLockHolder } from '../cluster/lock/lock-holder.ts'
import { findLatestUnfinishedRun, getRunsFolder, readRun } from '../engine/runs.ts'

/**
 * Returns the named run, or one that ended here but still holds the lock because its process died. Undefined means the
 * latest unfinished run.
 */
export async function pickRunToContinue(ctx: ClusterContext, named: string | undefined): Promise<string | undefined> {
  const runs = getRunsFolder(process.env, ctx.file.cluster.name)
  if (named !== undefined || (await findLatestUnfinishedRun(runs))) return named
  const lock = await findLockHolder(ctx).catch(() => undefined)
  return lock && 'state' in (await readRun(runs, lock.run)) ? lock.run : undefined
}
