// Copies the files of a running ZooKeeper server.
import { Readable } from 'node:stream'
import { OperationError } from '../../base/errors.ts'
import { formatBytes } from '../../base/text/format.ts'
import type { ZookeeperDataFiles } from '../../formats/zookeeper/data-files.ts'
import { zookeeperCopyScript } from '../../formats/zookeeper/hot-copy.ts'
import { openZookeeperArchive } from '../../formats/zookeeper/open-archive.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getZookeeperServerSettings } from '../context/kind.ts'
import { getDataFolderVariables } from './zookeeper-server.ts'

const idleTimeoutMs = 60_000

/**
 * Returns the server's data files as a tar stream.
 * @param anyEpoch see hot-copy.sh
 */
export async function streamZookeeperHotCopy(
  ctx: Pick<ClusterContext, 'hosts' | 'file'>,
  node: NodeName,
  signal?: AbortSignal,
  anyEpoch = false,
): Promise<AsyncIterable<Uint8Array>> {
  const host = await ctx.hosts.host(node)
  const server = getZookeeperServerSettings(ctx, node)
  const options = {
    purpose: "copying ZooKeeper's files",
    runAs: server,
    variables: { ...getDataFolderVariables(server), anyEpoch: anyEpoch ? 'yes' : '' },
    idleTimeoutMs,
    ...(signal && { signal }),
  }
  return host.stream(zookeeperCopyScript, options)
}

/**
 * Reads a tar stream of ZooKeeper's data files into memory.
 * @throws OperationError if the archive is larger than `maxBytes`
 */
export async function loadDataFilesInMemory(
  tar: AsyncIterable<Uint8Array>,
  maxBytes: number,
): Promise<ZookeeperDataFiles> {
  const pieces: Uint8Array[] = []
  let bytes = 0
  for await (const piece of tar) {
    bytes += piece.length
    if (bytes > maxBytes) throw new OperationError(`its files have more than ${formatBytes(maxBytes)}`)
    pieces.push(piece)
  }
  return openZookeeperArchive(() => Readable.from(pieces))
}
