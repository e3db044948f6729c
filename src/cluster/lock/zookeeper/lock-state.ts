// Reads who holds the lock, without changing anything.
import { ignoreMissing } from '../../../base/errors.ts'
import { NoNodeError } from '../../../clients/zookeeper/session/errors.ts'
import type { ZnodeStat } from '../../../clients/zookeeper/session/library-conversions.ts'
import type { ZookeeperSession } from '../../../clients/zookeeper/session/session.ts'
import {
  type LockHolderRecord,
  type LockRecord,
  lockZnodePaths,
  parseLockHolderRecord,
  parseLockRecord,
  parseReadLockRecord,
  type ReadLockRecord,
} from './format.ts'

export interface LockState {
  readonly lock: { readonly node: LockRecord; readonly version: number } | undefined
  readonly holder: { readonly node: LockHolderRecord; readonly stat: ZnodeStat } | undefined
}

/**
 * Returns who holds the lock in ZooKeeper. Syncs with the leader first, so the result is up to date. The requests leave
 * together, since a server answers those of a session in their order.
 * @throws DcosctlError REFUSED if a znode can't be read
 */
export async function readLockState(session: ZookeeperSession): Promise<LockState> {
  const [, lockState] = await Promise.all([session.sync(), readLockStateWithoutSync(session)])
  return lockState
}

/** Reads the lock without waiting for a quorum, for `status`. The result may be slightly out of date. */
export async function readLockStateWithoutSync(session: ZookeeperSession): Promise<LockState> {
  const paths = [lockZnodePaths.lock, lockZnodePaths.holder]
  const [lockZnode, holderZnode] = await Promise.all(paths.map(path => ignoreNoNode(session.get(path))))
  return {
    lock: lockZnode && { node: parseLockRecord(lockZnode.data), version: lockZnode.stat.version },
    holder: holderZnode && { node: parseLockHolderRecord(holderZnode.data), stat: holderZnode.stat },
  }
}

/**
 * Returns the active read-only runs, after a sync with the leader.
 * @throws DcosctlError REFUSED
 */
export async function listReadLocks(session: ZookeeperSession): Promise<readonly ReadLockRecord[]> {
  await session.sync()
  const runIds = (await ignoreNoNode(session.children(lockZnodePaths.reading))) ?? []
  const znodes = await Promise.all(runIds.map(runId => ignoreNoNode(session.get(`${lockZnodePaths.reading}/${runId}`))))
  return znodes.flatMap(fetchedZnode => (fetchedZnode ? [parseReadLockRecord(fetchedZnode.data)] : []))
}

export const ignoreNoNode = <T>(zookeeperRequest: Promise<T>): Promise<T | undefined> =>
  ignoreMissing(zookeeperRequest, error => error instanceof NoNodeError)
