// Finds out whether an older ZooKeeper can load a member's files (apache/zookeeper FileSnap, SerializeUtils).
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { isOlder } from '../../cluster/ensemble/releases.ts'
import { parseDataFileNames, selectTransactionLogsAfterZxid } from '../../formats/zookeeper/choose-files.ts'
import { decodeSnapshot } from '../../formats/zookeeper/snapshot.ts'
import type { TxnBody } from '../../formats/zookeeper/transaction.ts'
import { decodeTransactionLog } from '../../formats/zookeeper/transaction-log.ts'
import { CONTAINER_OWNER } from '../../formats/zookeeper/tree.ts'
import type { NodeName } from '../../plan/types.ts'

type Open = (file: string) => Promise<AsyncIterable<Uint8Array>>

/** Returns what this version can't read, or undefined. From 3.6 on, each ignores what later ones append to a record. */
export async function findUnreadableData(
  version: string,
  files: readonly string[],
  open: Open,
): Promise<string | undefined> {
  if (!isOlder(version, '3.6.0')) return undefined
  const { snapshots, logs } = parseDataFileNames(files)
  const snapshot = snapshots.at(-1)
  if (snapshot && snapshot.compression !== 'none') return `${snapshot.file} is compressed`
  if (!isOlder(version, '3.5.0')) return undefined
  for (const { file } of selectTransactionLogsAfterZxid(logs, snapshot?.zxid ?? 0n))
    for await (const part of decodeTransactionLog(await open(file))) {
      const records = part.kind === 'records' ? part.records : []
      const found = records.find(({ transaction }) => transaction.since35 || createsNewKind(transaction.change))
      if (found)
        return `transaction 0x${found.transaction.zxid.toString(16)} in ${file} is of a kind that came with 3.5`
    }
  if (!snapshot) return undefined
  for await (const part of decodeSnapshot(await open(snapshot.file))) {
    const found = part.kind === 'znodes' && part.znodes.find(({ ephemeralOwner }) => hasNewKind(ephemeralOwner))
    if (found) return `${Buffer.from(found.key, 'latin1')} in ${snapshot.file} is a container or TTL znode`
  }
  return undefined
}

const createsNewKind = (change: TxnBody): boolean =>
  change.kind === 'multi'
    ? change.changes.some(createsNewKind)
    : change.kind === 'create' && ['container', 'ttl'].includes(change.lifetime.kind)

const hasNewKind = (owner: bigint): boolean => owner === CONTAINER_OWNER || owner >> 40n === 0xff0000n

export async function findDataThatVersionCannotRead(
  ctx: ClusterContext,
  node: NodeName,
  version: string,
): Promise<string | undefined> {
  const { runAs: user, dataDir, dataLogDir = dataDir } = getEnsembleMember(ctx, node)
  const host = await ctx.hosts.host(node)
  const list = `find "$1/version-2/" "$2/version-2/" -maxdepth 1 -type f -size +0`
  const files = await runScriptOrThrow(host, 'listing its data', list, {
    as: { user },
    args: [dataDir, dataLogDir],
    timeoutMs: 30_000,
  })
  return findUnreadableData(version, [...new Set(files.split('\n'))], file =>
    host.stream('exec cat -- "$1"', { purpose: 'reading its data', as: { user }, args: [file], idleTimeoutMs: 60_000 }),
  )
}
