// Puts the lock of the restoring run into the restored ZooKeeper data.

import { OperationError } from '../../../base/errors.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { readDiskLocks } from '../../../cluster/lock/disks/disk-access.ts'
import { listValidDiskLocks } from '../../../cluster/lock/disks/majority.ts'
import {
  encodeFencingTokenCounter,
  encodeLockRecord,
  type LockRecord,
  lockZnodePaths,
} from '../../../cluster/lock/zookeeper/format.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ZnodeAddedByRestore } from '../../../formats/zookeeper/restore-snapshot.ts'

/**
 * Returns the lock znodes that keep other runs out until this one has ended.
 * @throws Error if no master has the run's lock on disk
 */
export async function buildLockZnodesForRestoredData(
  ctx: ClusterContext,
  { run: runName }: Pick<StepContext, 'run'>,
): Promise<readonly ZnodeAddedByRestore[]> {
  const diskLock = listValidDiskLocks(await readDiskLocks(ctx)).find(({ record }) => record.run === runName)
  if (!diskLock) throw new OperationError(`no master has the lock of run ${runName} on its disk`)
  const { format, cluster, runbook, who, since, token } = diskLock.record
  const lockRecord: LockRecord = { format, cluster, run: runName, runbook, who, since, state: 'running', token }
  return [
    { path: lockZnodePaths.rootPath, data: Buffer.alloc(0), children: 3 },
    { path: lockZnodePaths.token, data: encodeFencingTokenCounter(token), children: 0 },
    { path: lockZnodePaths.lock, data: encodeLockRecord(lockRecord), children: 0 },
    { path: lockZnodePaths.reading, data: Buffer.alloc(0), children: 0 },
  ]
}
