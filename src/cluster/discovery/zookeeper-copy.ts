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
 * @param allowsAnyEpoch see hot-copy.sh
 */
export async function streamZookeeperHotCopy(
  ctx: Pick<ClusterContext, 'hosts' | 'file'>,
  node: NodeName,
  signal?: AbortSignal,
  allowsAnyEpoch = false,
): Promise<AsyncIterable<Uint8Array>> {
  const host = await ctx.hosts.host(node)
  const serverSettings = getZookeeperServerSettings(ctx, node)
  const scriptOptions = {
    purpose: "copying ZooKeeper's files",
    runAs: serverSettings,
    variables: { ...getDataFolderVariables(serverSettings), anyEpoch: allowsAnyEpoch ? 'yes' : '' },
    idleTimeoutMs,
    ...(signal && { signal }),
  }
  return host.stream(zookeeperCopyScript, scriptOptions)
}

/**
 * Reads a tar stream of ZooKeeper's data files into memory.
 * @throws OperationError if the archive is larger than `maxBytes`
 */
export async function loadDataFilesInMemory(
  tarStream: AsyncIterable<Uint8Array>,
  maxBytes: number,
): Promise<ZookeeperDataFiles> {
  const tarChunks: Uint8Array[] = []
  let totalBytes = 0
  for await (const tarChunk of tarStream) {
    totalBytes += tarChunk.length
    if (totalBytes > maxBytes) throw new OperationError(`its files have more than ${formatBytes(maxBytes)}`)
    tarChunks.push(tarChunk)
  }
  return openZookeeperArchive(() => Readable.from(tarChunks))
}
