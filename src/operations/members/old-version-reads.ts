// Finds out whether an older ZooKeeper can load a member's files (apache/zookeeper FileSnap, SerializeUtils).
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { isOlder, knowsCreate2InMulti } from '../../cluster/ensemble/releases.ts'
import { parseDataFileNames, selectTransactionLogsAfterZxid } from '../../formats/zookeeper/choose-files.ts'
import { decodeSnapshot } from '../../formats/zookeeper/snapshot.ts'
import type { Transaction, TxnBody } from '../../formats/zookeeper/transaction.ts'
import { decodeTransactionLog } from '../../formats/zookeeper/transaction-log.ts'
import { CONTAINER_OWNER } from '../../formats/zookeeper/tree.ts'
import type { NodeName } from '../../plan/types.ts'

type Open = (filePath: string) => Promise<AsyncIterable<Uint8Array>>

/** Names the first data that this version is known not to read. Returns undefined if there is none. */
export async function findUnreadableData(
  version: string,
  dataFilePaths: readonly string[],
  openFile: Open,
): Promise<string | undefined> {
  if (knowsCreate2InMulti(version)) return undefined

  const { snapshots, logs } = parseDataFileNames(dataFilePaths)
  const snapshot = snapshots.at(-1)
  const isCompressed = snapshot !== undefined && snapshot.compression !== 'none'
  if (isCompressed && isOlder(version, '3.6.0')) return `${snapshot.file} is compressed`

  const isBefore35 = isOlder(version, '3.5.0')
  const snapshotZxid = snapshot?.zxid ?? 0n
  for (const { file } of selectTransactionLogsAfterZxid(logs, snapshotZxid)) {
    const unreadable = await findUnreadableTransaction(file, openFile, { isBefore35, snapshotZxid })
    if (unreadable) return unreadable
  }

  return snapshot && isBefore35 ? findZnodeOfNewKind(snapshot.file, openFile) : undefined
}

/** The old version's replay of the logs, which begins after `snapshotZxid`. */
interface Replay {
  readonly isBefore35: boolean
  readonly snapshotZxid: bigint
}

async function findUnreadableTransaction(logPath: string, openFile: Open, replay: Replay): Promise<string | undefined> {
  for await (const decodedPart of decodeTransactionLog(await openFile(logPath))) {
    if (decodedPart.kind !== 'records') continue
    for (const { transaction } of decodedPart.records) {
      const reason = findWhyReplayFails(transaction, replay)
      if (reason) return `transaction 0x${transaction.zxid.toString(16)} in ${logPath} ${reason}`
    }
  }
  return undefined
}

function findWhyReplayFails({ zxid, change, isZk35Plus }: Transaction, replay: Replay): string | undefined {
  if (replay.isBefore35 && (isZk35Plus || createsNewKind(change))) return 'is of a kind that came with 3.5'
  // A skipped multi does no harm if the snapshot has its effect already.
  if (zxid > replay.snapshotZxid && hasCreate2InMulti(change)) return 'is a multi that it would silently skip'
  return undefined
}

async function findZnodeOfNewKind(snapshotPath: string, openFile: Open): Promise<string | undefined> {
  for await (const decoded of decodeSnapshot(await openFile(snapshotPath))) {
    if (decoded.kind !== 'znodes') continue
    const znode = decoded.znodes.find(({ ephemeralOwner }) => hasNewKind(ephemeralOwner))
    if (znode) return `${Buffer.from(znode.key, 'latin1')} in ${snapshotPath} is a container or TTL znode`
  }
  return undefined
}

const createsNewKind = (txnBody: TxnBody): boolean =>
  txnBody.kind === 'multi'
    ? txnBody.subChanges.some(createsNewKind)
    : txnBody.kind === 'create' && ['container', 'ttl'].includes(txnBody.lifetime.kind)

const hasCreate2InMulti = (txnBody: TxnBody): boolean =>
  txnBody.kind === 'multi' && txnBody.subChanges.some(subChange => subChange.kind === 'create' && subChange.isCreate2)

/** A snapshot marks containers and TTL znodes by special values in place of the owner's session id. */
const hasNewKind = (owner: bigint): boolean => owner === CONTAINER_OWNER || owner >> 40n === 0xff0000n

export async function findDataThatVersionCannotRead(
  ctx: ClusterContext,
  node: NodeName,
  zookeeperVersion: string,
): Promise<string | undefined> {
  const { runAs: runAsUser, dataDir, dataLogDir = dataDir } = getEnsembleMember(ctx, node)
  const host = await ctx.hosts.host(node)
  const listScript = `find "$1/version-2/" "$2/version-2/" -maxdepth 1 -type f -size +0`
  const runAs = { user: runAsUser }
  const findOutput = await runScriptOrThrow(host, 'listing its data', listScript, {
    runAs,
    args: [dataDir, dataLogDir],
    timeoutMs: 30_000,
  })

  return findUnreadableData(zookeeperVersion, [...new Set(findOutput.split('\n'))], filePath =>
    host.stream('exec cat -- "$1"', {
      isLarge: true,
      purpose: 'reading its data',
      runAs,
      args: [filePath],
      idleTimeoutMs: 60_000,
    }),
  )
}
