// Abandons backups of this workstation that crashed while a service was stopped.

import { errorMessage, OperationError } from '../base/errors.ts'
import { NoZookeeperServerError } from '../clients/zookeeper/session/errors.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { ClusterLockedError, LockNotHeldError } from '../cluster/lock/zookeeper/errors.ts'
import type { ListedRun } from '../engine/runs.ts'
import type { LoadedRun } from './find-run.ts'
import { cleanUpOrStop } from './interruption.ts'
import { abandonRun, markJournalAbandoned } from './resume.ts'

export const processDiedReason = 'its process died, and backups are not resumed'

/** Restarts the services of crashed backups and releases their locks, since nobody resumes a backup. */
export async function abandonCrashedBackups(ctx: ClusterContext, listedRuns: readonly ListedRun[]): Promise<void> {
  for (const listedRun of listedRuns) {
    if (!('state' in listedRun)) continue
    const { plan, status } = listedRun.state
    if (plan.lock === 'changing' && plan.onFailure === 'end' && status.is === 'running')
      await cleanUpOrStop(() => abandonCrashedBackup(ctx, listedRun))
  }
}

async function abandonCrashedBackup(ctx: ClusterContext, { run: runName, folder, state }: LoadedRun): Promise<void> {
  try {
    const { outcome } = await abandonRun(ctx, runName, processDiedReason, { quiet: true })
    if (outcome.run === 'failed') throw new OperationError(outcome.stop.reason)
  } catch (error) {
    if (error instanceof ClusterLockedError) return // The backup's process is still alive.
    // The backup may have stopped the only ZooKeeper, which a timer on its node will restart.
    if (error instanceof NoZookeeperServerError) return
    // The lock is gone and the services are running. Close the journal, or every later backup would try this again.
    if (error instanceof LockNotHeldError) await markJournalAbandoned(folder, state, processDiedReason)
    else process.emitWarning(`Backup ${runName} was interrupted and can't be cleaned up: ${errorMessage(error)}`)
  }
}
