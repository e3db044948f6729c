// Reports the run that holds the lock, if the local list of runs does not include it.

import { errorMessage } from '../../base/errors.ts'
import { defaultWrapColumns, formatBulletPoints, wrapText } from '../../base/text/wrap.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getWorkstationInfo, suggestForLock, suggestForOtherClusterLock } from '../../cluster/lock/advice.ts'
import { describeLockHolder, findLockHolder, type LockHolderInfo } from '../../cluster/lock/lock-holder.ts'
import type { ListedRun } from '../../engine/runs.ts'

export interface LockNoteForRunList {
  /** Lines to print below the list. */
  readonly text: readonly string[]
  readonly json: { readonly value: LockHolderInfo | null } | { readonly trouble: string }
}

/**
 * Describes the run that holds the lock, unless the list of runs already shows it. Never throws: if the cluster does
 * not answer, the list is shown without the lock.
 */
export async function describeLockForRunList(
  ctx: ClusterContext,
  listedRuns: readonly ListedRun[],
): Promise<LockNoteForRunList> {
  try {
    const lock = await findLockHolder(ctx)
    if (!lock) return { text: [], json: { value: null } }
    const { name, id: clusterId } = ctx.file.cluster
    const suggestions = formatBulletPoints(
      lock.cluster === clusterId
        ? suggestForLock(lock, lock.driver, getWorkstationInfo(name, lock.run))
        : suggestForOtherClusterLock(lock),
    )
    const lines = ['', ...wrapText(`Lock on ${name}: ${describeLockHolder(lock)}.`, defaultWrapColumns), ...suggestions]
    return { text: isShown(lock, listedRuns) ? [] : lines, json: { value: lock } }
  } catch (error) {
    const lockLookupErrorText = errorMessage(error)
    return {
      text: ['', ...wrapText(`Can't find out who holds the lock: ${lockLookupErrorText}`, defaultWrapColumns)],
      json: { trouble: lockLookupErrorText },
    }
  }
}

const isShown = ({ run }: LockHolderInfo, runs: readonly ListedRun[]): boolean =>
  runs.some(entry => entry.run === run && 'state' in entry && ['running', 'paused'].includes(entry.state.status.is))
