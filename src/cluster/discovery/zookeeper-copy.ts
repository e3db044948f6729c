// Copies the files of a running ZooKeeper server.
import { Readable } from 'node:stream'
import { Failed } from '../../base/errors.ts'
import { sayBytes } from '../../base/text/bytes.ts'
import type { DataFiles } from '../../formats/zookeeper/data-files.ts'
import { zookeeperCopyScript } from '../../formats/zookeeper/hot-copy.ts'
import { openArchive } from '../../formats/zookeeper/open-archive.ts'
import type { NodeName } from '../../plan/types.ts'
import { zookeeperOn } from '../context/kind.ts'
import type { World } from '../context/world.ts'
import { inDataFolders } from './in-data-folders.ts'

const idleTimeoutMs = 60_000

/**
 * Returns the server's data files as a tar stream.
 * @param anyEpoch see `zookeeperCopyScript`
 */
export async function hotCopy(
  world: Pick<World, 'hosts' | 'file'>,
  from: NodeName,
  signal?: AbortSignal,
  anyEpoch = false,
): Promise<AsyncIterable<Uint8Array>> {
  const host = await world.hosts.host(from)
  const server = zookeeperOn(world, from)
  const options = {
    purpose: "copying ZooKeeper's files",
    as: server,
    args: [server.root],
    idleTimeoutMs,
    ...(signal && { signal }),
  }
  return host.stream(inDataFolders(server, `anyEpoch=${anyEpoch ? 'yes' : ''}\n${zookeeperCopyScript}`), options)
}

/** @throws OperationError if the archive is larger than `maxBytes` */
export async function holdInMemory(tar: AsyncIterable<Uint8Array>, maxBytes: number): Promise<DataFiles> {
  const pieces: Uint8Array[] = []
  let bytes = 0
  for await (const piece of tar) {
    bytes += piece.length
    if (bytes > maxBytes) throw new Failed(`its files have more than ${sayBytes(maxBytes)}`)
    pieces.push(piece)
  }
  return openArchive(() => Readable.from(pieces))
}
