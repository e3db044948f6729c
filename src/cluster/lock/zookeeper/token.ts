// The fencing token: a counter that lets nodes reject steps from a process that has lost the lock.
import { ignoreMissing } from '../../../base/errors.ts'
import { BadVersionError, NodeExistsError } from '../../../clients/zookeeper/session/errors.ts'
import type { MultiOp } from '../../../clients/zookeeper/session/library-conversions.ts'
import type { ZookeeperSession } from '../../../clients/zookeeper/session/session.ts'
import { encodeFencingTokenCounter, lockZnodePaths, parseFencingTokenCounter } from './format.ts'

export interface FencingTokenCounter {
  readonly token: number
  /** The znode's version. If two processes raise the counter at once, it makes one of them fail. */
  readonly version: number
}

/** Creates dcosctl's persistent znodes if they are missing. */
export async function createLockZnodes(session: ZookeeperSession): Promise<void> {
  for (const path of await listMissingLockZnodes(session)) {
    const data = path === lockZnodePaths.token ? encodeFencingTokenCounter(0) : Buffer.alloc(0)
    await ignoreMissing(session.create(path, data, 'persistent'), error => error instanceof NodeExistsError)
  }
}

/** Parents come first. */
export async function listMissingLockZnodes(session: ZookeeperSession): Promise<readonly string[]> {
  const paths = [lockZnodePaths.rootPath, lockZnodePaths.token, lockZnodePaths.reading]
  const stats = await Promise.all(paths.map(path => session.exists(path)))
  return paths.filter((_, index) => !stats[index])
}

/**
 * Returns the fencing token and the version of its znode.
 * @throws DcosctlError REFUSED if the znode contains no number
 */
export async function readFencingToken(session: ZookeeperSession): Promise<FencingTokenCounter> {
  const { data, stat } = await session.get(lockZnodePaths.token)
  return { token: parseFencingTokenCounter(data), version: stat.version }
}

/** Raises the counter together with `otherMultiOps`. @throws BadVersionError if somebody else was faster */
export async function incrementFencingToken(
  session: ZookeeperSession,
  { token: oldToken, version }: FencingTokenCounter,
  otherMultiOps: readonly MultiOp[],
): Promise<FencingTokenCounter> {
  const nextCounter = { token: oldToken + 1, version: version + 1 }
  await session.multi([
    { set: lockZnodePaths.token, data: encodeFencingTokenCounter(nextCounter.token), version },
    ...otherMultiOps,
  ])
  return nextCounter
}

/** Raises the token to at least `minToken`. After a restore, nodes may remember a higher token than ZooKeeper. */
export async function raiseFencingTokenTo(session: ZookeeperSession, minToken: number): Promise<void> {
  if (minToken === 0) return
  await createLockZnodes(session)
  for (;;) {
    const { token: storedToken, version } = await readFencingToken(session)
    if (storedToken >= minToken) return
    try {
      return await session.multi([{ set: lockZnodePaths.token, data: encodeFencingTokenCounter(minToken), version }])
    } catch (error) {
      if (!(error instanceof BadVersionError)) throw error
    }
  }
}
