// Finds out which locks this account may take. Read-only.

import { randomBytes } from 'node:crypto'
import {
  BadVersionError,
  NodeExistsError,
  NoNodeError,
  ZooKeeperError,
} from '../../clients/zookeeper/session/errors.ts'
import type { MultiOp } from '../../clients/zookeeper/session/library-conversions.ts'
import type { ZookeeperSession } from '../../clients/zookeeper/session/session.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import type { ContextWithClusterFile } from '../context/cluster-kind.ts'
import { listMastersWithShell } from '../context/kind.ts'
import { withQuickSession } from '../discovery/zookeeper/zookeeper-session.ts'
import { lockZnodePaths } from './zookeeper/format.ts'
import { readLockStateWithoutSync } from './zookeeper/lock-state.ts'
import { listMissingLockZnodes } from './zookeeper/token.ts'

/** Returns why this cluster has no disks that the account may lock, or undefined if it has. */
export function findWhyDisksCannotBeLocked({ file }: ContextWithClusterFile): string | undefined {
  if (listMastersWithShell({ file }).length === 0) return 'the lock on the disks needs SSH'
  return file.ssh.sudo === false && file.ssh.user !== 'root' ? 'the lock on the disks needs sudo' : undefined
}

export type LockProbe = typeof findZookeeperLockProblem

/**
 * Returns why a read lock could not be taken in ZooKeeper, or undefined if it could. `isZookeeperRefusal` tells a
 * refusal from an outage.
 * @throws DcosctlError if a secret or the lock can't be read; NodeError
 */
export async function findZookeeperLockProblem(ctx: ClusterContext): Promise<Error | undefined> {
  try {
    await withQuickSession(ctx, async session => {
      const reads = Promise.all([listMissingLockZnodes(session), readLockStateWithoutSync(session)])
      const rehearsal = rehearseReadLock(session)
      // A server that wants a login hangs up, and may take its answer along. Only reads are repeated until they have it.
      rehearsal.catch(() => {})
      const [missingPaths] = await reads
      await rehearsal
      if (missingPaths.length > 0) await rehearseReadLock(session, missingPaths)
    })
    return undefined
  } catch (error) {
    if (error instanceof ZooKeeperError) return error
    throw error
  }
}

/**
 * Takes and removes a read lock in one multi that must fail: its last step names a version that a new znode can't have.
 * The server checks each step's ACL before that, so it decides by its own rules, and changes nothing.
 */
async function rehearseReadLock(session: ZookeeperSession, missingPaths: readonly string[] = []): Promise<void> {
  const { rootPath, reading: readLocksPath } = lockZnodePaths
  const [trialLockPath, data] = [`${readLocksPath}/${randomBytes(8).toString('hex')}`, Buffer.alloc(0)]
  const multiOperations: readonly MultiOp[] = [
    ...missingPaths.map((create): MultiOp => ({ create, data, mode: 'persistent' })),
    { create: trialLockPath, data, mode: 'ephemeral' },
    { remove: trialLockPath, version: 1 },
  ]
  await session.multi(multiOperations, undefined, `writing to ${rootPath}`).catch((error: unknown) => {
    // NodeExistsError: another run has just created a parent. NoNodeError: a parent or the chroot is missing, which is no refusal.
    if (![BadVersionError, NodeExistsError, NoNodeError].some(errorClass => error instanceof errorClass)) throw error
  })
}
