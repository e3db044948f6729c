// The fencing token: a counter that lets nodes reject steps from a process that has lost the lock.
import { BadVersion, NodeExists } from '../../../clients/zookeeper/session/errors.ts'
import type { MultiOp } from '../../../clients/zookeeper/session/requests.ts'
import type { Session } from '../../../clients/zookeeper/session/session.ts'
import { counterBytes, paths, readCounter } from './format.ts'

export interface Counter {
  readonly token: number
  /** The znode's version. If two processes raise the counter at once, it makes one of them fail. */
  readonly version: number
}

/** Creates dcosctl's persistent znodes if they are missing. */
export async function createZnodes(session: Session): Promise<void> {
  for (const [path, data] of [
    [paths.root, Buffer.alloc(0)],
    [paths.token, counterBytes(0)],
    [paths.reading, Buffer.alloc(0)],
  ] as const) {
    if (await session.exists(path)) continue
    try {
      await session.create(path, data, 'persistent')
    } catch (thrown) {
      if (!(thrown instanceof NodeExists)) throw thrown
    }
  }
}

/** @throws DcosctlError REFUSED if the znode contains no number */
export async function currentToken(session: Session): Promise<Counter> {
  const { data, stat } = await session.get(paths.token)
  return { token: readCounter(data), version: stat.version }
}

/** Raises the counter together with `changes`. @throws BadVersion if somebody else was faster */
export async function raiseToken(
  session: Session,
  { token, version }: Counter,
  changes: readonly MultiOp[],
): Promise<Counter> {
  const raised = { token: token + 1, version: version + 1 }
  await session.multi([{ set: paths.token, data: counterBytes(raised.token), version }, ...changes])
  return raised
}

/** Raises the token to at least `least`. After a restore, nodes may remember a higher token than ZooKeeper. */
export async function raiseTokenTo(session: Session, least: number): Promise<void> {
  if (least === 0) return
  await createZnodes(session)
  for (;;) {
    const { token, version } = await currentToken(session)
    if (token >= least) return
    try {
      return await session.multi([{ set: paths.token, data: counterBytes(least), version }])
    } catch (thrown) {
      if (!(thrown instanceof BadVersion)) throw thrown
    }
  }
}
