// Makes a running server write a snapshot. It has no command for that before 3.9, but it writes one after at most
// snapCount transactions (apache/zookeeper SyncRequestProcessor).

import { OperationError } from '../../../base/errors.ts'
import { readScript } from '../../../base/shell/script.ts'
import { formatBytes } from '../../../base/text/format.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import type { FrameWriter } from '../../../clients/zookeeper/batch/frame-writer.ts'
import { opCodes } from '../../../clients/zookeeper/batch/protocol.ts'
import { walkZnodes } from '../../../clients/zookeeper/walk/walk.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getZookeeperServerSettings } from '../../../cluster/context/kind.ts'
import { checkMemberFiles } from '../../../cluster/discovery/zookeeper/member-files.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { getDataFolderVariables } from '../../../cluster/discovery/zookeeper/zookeeper-server.ts'
import type { NodeName } from '../../../plan/types.ts'

const freeKibScript = readScript(import.meta, 'scripts/free-kib.sh')

const transactionsPerRound = 25_000
/** Ten times the default snapCount. */
const maxTransactions = 1_000_000
/** Few enough that clients are served in between. */
const transactionsAtOnce = 250
/** A log takes 64 MiB from its start, and the transactions may need two. */
const logBytes = 2 * 64 * 1024 * 1024
/** What a snapshot has of each znode besides its path and data. */
const bytesPerZnode = 100

export const writeSnapshotHandler: ActionHandler<'write-snapshot'> = {
  probe: async () => 'absent',
  async perform({ node }, ctx, { signal, log }) {
    const onServer = <T>(use: (client: BatchClient) => Promise<T>) =>
      withBatchClient(ctx, use, { masters: [node], chroot: '', signal })
    await requireRoom(ctx, node, await onServer(measureSnapshot))
    for (let sent = 0; ; sent += transactionsPerRound) {
      const verdict = await checkMemberFiles(ctx, node, { signal })
      if (verdict.answer === 'yes') return `its files are complete after ${sent} empty transactions`
      if (sent >= maxTransactions)
        throw new OperationError(`${node} has written no snapshot after ${sent} transactions: ${verdict.reason}`)
      await onServer(sendEmptyTransactions)
      log(`${sent + transactionsPerRound} empty transactions`)
    }
  },
}

async function measureSnapshot(client: BatchClient): Promise<number> {
  let bytes = 0
  await walkZnodes(client, '/', {
    onZnode({ path, data }) {
      bytes += path.length + (data?.length ?? 0) + bytesPerZnode
    },
  })
  return bytes
}

/** A server that can't write its snapshot ends, and with it the last copy of the tree. */
async function requireRoom(ctx: ClusterContext, node: NodeName, snapshotBytes: number): Promise<void> {
  const runAs = getZookeeperServerSettings(ctx, node)
  const options = { runAs, variables: getDataFolderVariables(runAs), timeoutMs: 30_000 }
  const output = await runScriptOrThrow(await ctx.hosts.host(node), 'measuring its disk', freeKibScript, options)
  const [free, needed] = [Number(output) * 1024, 2 * snapshotBytes + logBytes]
  if (!(free >= needed))
    throw new OperationError(`${node} has ${formatBytes(free)} free, and needs ${formatBytes(needed)} for a snapshot`)
}

/** A multi that only checks that a znode exists. The server logs it like a write. */
function writeEmptyTransaction(writer: FrameWriter): void {
  writer.int(opCodes.check).boolean(false).int(-1).string('/zookeeper').int(-1)
  writer.int(-1).boolean(true).int(-1)
}

async function sendEmptyTransactions(client: BatchClient): Promise<void> {
  const send = () => client.call(opCodes.multi, 'an empty transaction', writeEmptyTransaction)
  for (let sent = 0; sent < transactionsPerRound; sent += transactionsAtOnce)
    await Promise.all(Array.from({ length: transactionsAtOnce }, send))
}
