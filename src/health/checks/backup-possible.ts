// Checks that a backup can be taken, by planning one, and that no restore holds the lock.
import { type BackupMethodFlags, planBackupByMethod } from '../../backup/create/backup-method.ts'
import { DcosctlError, errorMessage, findErrorSuggestion } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { AuthFailedError } from '../../clients/zookeeper/session/errors.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getWorkstationInfo, suggestForLock, suggestForOtherClusterLock } from '../../cluster/lock/advice.ts'
import { describeLockHolder, type LockHolderInfo } from '../../cluster/lock/lock-holder.ts'
import { findZookeeperLockProblem, type LockProbe } from '../../cluster/lock/rights.ts'
import { isZookeeperRefusal } from '../../cluster/lock/session.ts'
import { getRunbookTraits, isRestoreRunbook } from '../../plan/runbooks.ts'
import { passVerdict, unknownVerdict } from '../../plan/verdict.ts'
import type { HealthCheck, HealthFinding } from '../checklist/health-check.ts'

const expected = 'a backup under a lock'

const planBackup = (ctx: ClusterContext, flags: BackupMethodFlags) =>
  planBackupByMethod(ctx, { store: 'its store', encryption: 'none' }, { ...flags, waitsForQuorum: false }, '')

export const backupPossibleHealthCheck: HealthCheck = {
  id: 'backup-possible',
  title: 'ZooKeeper: a backup can be taken',
  category: 'zookeeper',
  severity: 'error',
  isBasic: true,
  why: 'A healthy ensemble may still refuse a login or the lock. This plans a backup, and changes nothing. It does not look at the store.',
  source: 'https://zookeeper.apache.org/doc/current/zookeeperProgrammers.html (access control)',
  async ask({ ctx, survey, getLockHolder }) {
    // A lock that can't be read shows in the plan too.
    const heldLock = await getLockHolder().catch(() => undefined)
    if (heldLock?.state === 'running' && !getRunbookTraits(heldLock).allowsBackup) return describeHeldLock(heldLock)
    let lockProblemPromise: ReturnType<LockProbe> | undefined
    const probeLock: LockProbe = () => (lockProblemPromise ??= findZookeeperLockProblem(ctx))
    const backupPlanOrError = await planBackup(ctx, { probeLock, survey }).catch((error: unknown) => {
      if (error instanceof DcosctlError) return error
      throw error
    })
    if (backupPlanOrError instanceof DcosctlError) return describeRefusedBackup(ctx, probeLock, backupPlanOrError)
    const lockProblem = await lockProblemPromise
    if (backupPlanOrError.lock === 'reading')
      return lockProblem
        ? unknownVerdict(`can't tell: ${lockProblem.message}`, expected)
        : passVerdict('under the lock in ZooKeeper', expected)
    const lockRefusal = isZookeeperRefusal(lockProblem) ? lockProblem : undefined
    const lockKindText = backupPlanOrError.lock === 'none' ? 'without a lock' : 'under the lock on the disks'
    const wording = { observed: lockRefusal ? `${lockKindText}; ${lockRefusal.message}` : lockKindText, expected }
    if (lockRefusal instanceof AuthFailedError)
      return {
        ...wording,
        passed: false,
        severity: 'warning',
        expected: 'a login that works',
        suggestion: lockRefusal.suggestion,
      }
    if (backupPlanOrError.lock !== 'none') return { ...wording, passed: true }
    const suggestion = findErrorSuggestion(lockRefusal)
    return { ...wording, passed: false, severity: 'note', ...(suggestion !== undefined && { suggestion }) }
  },
}

/** Backups are taken beside a paused run, wait for an active one, and are refused after one has died. */
const describeHeldLock = ({ runbook, run: runName, driver }: LockHolderInfo): HealthFinding => ({
  passed: false,
  observed: `not now: ${runbook} ${runName} holds the lock${driver ? '' : ', and its process is gone'}`,
  expected,
  suggestion: suggest`see ${driver ? 'how far it is' : 'how to continue or end it'}:  dcosctl status`,
  ...(driver && { severity: 'note' }),
})

async function describeRefusedBackup(
  ctx: ClusterContext,
  probeLock: LockProbe,
  error: DcosctlError,
): Promise<HealthFinding> {
  const canBackUpViaApi = await planBackup(ctx, { probeLock, way: 'api' }).then(Boolean, () => false)
  const suggestion = findErrorSuggestion(error)
  return {
    passed: false,
    observed: `${canBackUpViaApi ? 'only with --way api' : 'no'}: ${errorMessage(error).replace(/\.$/, '')}`,
    expected,
    ...(canBackUpViaApi && { severity: 'note' }),
    ...(suggestion !== undefined && { suggestion }),
  }
}

/** Servers are healthy with half of the data too. */
export const restoreFinishedHealthCheck: HealthCheck = {
  id: 'restore-finished',
  title: 'ZooKeeper: no restore is half done',
  category: 'zookeeper',
  severity: 'error',
  isBasic: true,
  why: 'Until a restore has ended, clients may read a mix of old and new data, and a backup would copy that.',
  source: 'our own rule',
  async ask({ ctx, getLockHolder }) {
    const expected = 'no restore that has begun and not ended'
    let holder: LockHolderInfo | undefined
    try {
      holder = await getLockHolder()
    } catch (error) {
      // Other checks fail if there is no quorum or no login.
      return {
        passed: false,
        unknown: true,
        severity: 'note',
        observed: `can't tell: ${errorMessage(error)}`,
        expected,
      }
    }
    if (!holder || !isRestoreRunbook(holder.runbook)) return passVerdict('no restore holds the lock', expected)
    const { name: clusterName, id: clusterId } = ctx.file.cluster
    const suggestions =
      holder.cluster === clusterId
        ? suggestForLock(holder, holder.driver, getWorkstationInfo(clusterName, holder.run))
        : suggestForOtherClusterLock(holder)
    return { passed: false, observed: describeLockHolder(holder), expected, next: suggestions }
  },
}
