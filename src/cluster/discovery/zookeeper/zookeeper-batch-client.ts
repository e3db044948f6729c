// Opens a fast connection to ZooKeeper, for reading or writing many znodes.

import type { Secret } from '../../../base/secret.ts'
import { type BatchClient, openBatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { serverVersionHasTreeDigest } from '../../../formats/zookeeper/tree-digest.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import { fetchZookeeperState } from './zookeeper-server.ts'
import { buildZookeeperConnectionOptions } from './zookeeper-session.ts'

interface BatchOptions {
  /** The first server that answers is used. By default all masters are tried. */
  readonly masters?: readonly NodeName[]
  /** Aborting this signal drops the connection. */
  readonly signal?: AbortSignal
  /** Default: that of the connection string. */
  readonly chroot?: string
  /** Default: the login of the cluster file. */
  readonly auth?: Secret
}

/**
 * Runs `useClient` with a batch client, and closes the client afterwards.
 * @throws NodeError, NoZookeeperServerError, AuthFailedError
 */
export async function withBatchClient<T>(
  ctx: ClusterContext,
  useClient: (client: BatchClient) => Promise<T>,
  { masters: masterNames = listMasterNames(ctx), signal, ...overrides }: BatchOptions = {},
): Promise<T> {
  const client = await openBatchClient({
    ...(await buildZookeeperConnectionOptions(ctx, masterNames)),
    // Both came with 3.6.
    hasMultiRead: master =>
      fetchZookeeperState(ctx, master).then(
        ({ version }) => serverVersionHasTreeDigest(version) === true,
        () => false,
      ),
    ...overrides,
  })
  const dropConnection = () => client.drop('dcosctl was told to stop')
  signal?.addEventListener('abort', dropConnection)
  try {
    return await useClient(client)
  } finally {
    signal?.removeEventListener('abort', dropConnection)
    await client.close()
  }
}
