// Checks that no restore holds the lock. Servers are healthy with half of the data too.
import { errorMessage } from '../../base/errors.ts'
import { getWorkstationInfo, suggestForLock, suggestForOtherClusterLock } from '../../cluster/lock/advice.ts'
import { describeLockHolder, type LockHolderInfo } from '../../cluster/lock/lock-holder.ts'
import { isRestoreRunbook } from '../../plan/runbooks.ts'
import { type HealthCheck, suggestionsToRemedyFields } from '../health-check.ts'

const wanted = 'no restore that has begun and not ended'

export const restoreFinishedHealthCheck: HealthCheck = {
  id: 'restore-finished',
  title: 'ZooKeeper: no restore is half done',
  category: 'zookeeper',
  severity: 'error',
  isBasic: true,
  why: 'Until a restore has ended, clients may read a mix of old and new data, and a backup would copy that.',
  source: 'our own rule',
  async ask({ ctx, lockHolder }) {
    let lock: LockHolderInfo | undefined
    try {
      lock = await lockHolder()
    } catch (error) {
      // Other checks fail if there is no quorum or no login.
      return { well: false, unknown: true, severity: 'note', saw: `can't tell: ${errorMessage(error)}`, wanted }
    }
    if (!lock || !isRestoreRunbook(lock.runbook)) return { well: true, saw: 'no restore holds the lock', wanted }
    const { name, id } = ctx.file.cluster
    const next =
      lock.cluster === id
        ? suggestForLock(lock, lock.driver, getWorkstationInfo(name, lock.run))
        : suggestForOtherClusterLock(lock)
    return { well: false, saw: describeLockHolder(lock), wanted, ...suggestionsToRemedyFields(next) }
  },
}
