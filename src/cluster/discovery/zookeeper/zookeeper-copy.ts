// Copies the files of a running ZooKeeper server.
import { OperationError } from '../../../base/errors.ts'
import { ScriptFailedError } from '../../../clients/ssh/errors.ts'
import { zookeeperCopyScript } from '../../../formats/zookeeper/hot-copy.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { getZookeeperServerSettings } from '../../context/kind.ts'
import { getDataFolderVariables } from './zookeeper-server.ts'

const idleTimeoutMs = 60_000

/** The exit code of hot-copy.sh for files from which no tree can be built. */
const noFirstFileExit = 5

export class NoFirstFileError extends OperationError {
  readonly reason = 'there is no complete snapshot, and no log that begins with the first transaction'
}

interface CopyOptions {
  readonly signal?: AbortSignal | undefined
  /** Without a snapshot, the first log may begin any epoch. The caller must find out whether earlier ones are lost. */
  readonly anyEpoch?: boolean
  /** To copy the data that a restore has set aside. */
  readonly keptFolders?: { readonly keptSnapshots: string; readonly keptLogs: string }
}

/** Returns the server's data files as a tar stream. Reading it may throw a `NoFirstFileError`. */
export async function streamZookeeperHotCopy(
  ctx: Pick<ClusterContext, 'hosts' | 'file'>,
  node: NodeName,
  { signal, anyEpoch, keptFolders }: CopyOptions = {},
): Promise<AsyncIterable<Uint8Array>> {
  const host = await ctx.hosts.host(node)
  const serverSettings = getZookeeperServerSettings(ctx, node)
  const scriptOptions = {
    purpose: "copying ZooKeeper's files",
    runAs: serverSettings,
    variables: { ...getDataFolderVariables(serverSettings), ...keptFolders, anyEpoch: anyEpoch ? 'yes' : '' },
    idleTimeoutMs,
    isLarge: true as const,
    ...(signal && { signal }),
  }
  return nameMissingFiles(await host.stream(zookeeperCopyScript, scriptOptions))
}

async function* nameMissingFiles(tar: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    yield* tar
  } catch (error) {
    if (!(error instanceof ScriptFailedError) || error.exit !== noFirstFileExit) throw error
    throw new NoFirstFileError(error.message, { cause: error })
  }
}
