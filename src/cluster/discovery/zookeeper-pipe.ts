// Opens a fast connection to ZooKeeper, for reading or writing many znodes.

import { type BatchClient, openBatchClient } from '../../clients/zookeeper/batch/client.ts'
import type { NodeName } from '../../plan/types.ts'
import { masterNames, type World } from '../context/world.ts'
import { connectionOptions } from './zookeeper-session.ts'

interface PipeOptions {
  /** The first server that answers is used. By default all masters are tried. */
  readonly masters?: readonly NodeName[]
  /** Aborting this signal drops the connection. */
  readonly signal?: AbortSignal
}

/**
 * Runs `work` with a batch client, and closes the client afterwards.
 * @throws NodeError, NoServer, AuthFailed
 */
export async function withPipe<T>(
  world: World,
  work: (pipe: BatchClient) => Promise<T>,
  { masters = masterNames(world), signal }: PipeOptions = {},
): Promise<T> {
  const pipe = await openBatchClient(await connectionOptions(world, masters))
  const stop = () => pipe.drop('dcosctl was told to stop')
  signal?.addEventListener('abort', stop)
  try {
    return await work(pipe)
  } finally {
    signal?.removeEventListener('abort', stop)
    await pipe.close()
  }
}
