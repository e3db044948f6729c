// Builds the tree that a server would load from its files, even if it is wrong. Unlike `inspect`, a server skips lost
// transactions (apache/zookeeper FileTxnSnapLog.restore).
import { createChangedPaths, recordChangedPaths } from './changed-paths.ts'
import { maxZxid, parseDataFileNames, selectTransactionLogsAfterZxid } from './choose-files.ts'
import { DamagedFileError, formatHex } from './damage.ts'
import type { BaseSnapshot, ZookeeperDataFiles } from './data-files.ts'
import { DataTree } from './data-tree.ts'
import { iterateIntactSnapshotsNewestFirst } from './inspect.ts'
import type { Transaction } from './transaction.ts'
import { decodeTransactionLog } from './transaction-log.ts'

/**
 * The tree, or the reason for failure. `isRace` means that the files were copied at a bad moment, and another copy may
 * work.
 */
export type LoadTreeResult = { readonly state: DataTree } | { readonly why: string; readonly isRace: boolean }

/** Builds the tree up to `zxid`, which the server must have applied before its files were copied. */
export async function loadTreeLikeServer(files: ZookeeperDataFiles, zxid: bigint): Promise<LoadTreeResult> {
  const { snapshots, logs } = parseDataFileNames(files.names)
  const { value: baseSnapshot } = await iterateIntactSnapshotsNewestFirst(files, snapshots, logs, {}, () => {}).next()
  if (!baseSnapshot) return { why: 'its snapshot is damaged', isRace: false }
  if (maxZxid(baseSnapshot.zxid, maxZxid(baseSnapshot.maxStatZxid, baseSnapshot.fuzzEnd ?? 0n)) > zxid)
    return { why: `its snapshot is newer than ${formatHex(zxid)}`, isRace: true }
  const replayLogsToZxid = (onTxn: (transaction: Transaction) => void) => replayLogs(files, baseSnapshot, zxid, onTxn)
  const changedPaths = createChangedPaths()
  let isZk35Plus = baseSnapshot.isZk36Plus
  const last = await replayLogsToZxid(transaction => {
    recordChangedPaths(changedPaths, transaction)
    isZk35Plus ||= transaction.isZk35Plus
  })
  // If a new leader has written nothing yet, its zxid is in no log.
  if (last !== zxid && (zxid & 0xffff_ffffn) !== 0n) return { why: `its logs end at ${formatHex(last)}`, isRace: true }
  const dataTree = new DataTree(files, baseSnapshot, isZk35Plus ? '3.6' : '3.4')
  try {
    await dataTree.buildUnproven(changedPaths, replayLogsToZxid)
    return { state: dataTree }
  } catch (error) {
    if (error instanceof DamagedFileError) return { why: error.message, isRace: false }
    throw error
  }
}

/** Returns the last zxid that was applied. */
async function replayLogs(
  files: ZookeeperDataFiles,
  baseSnapshot: BaseSnapshot,
  upToZxid: bigint,
  onTransaction: (transaction: Transaction) => void,
): Promise<bigint> {
  let lastZxid = baseSnapshot.zxid
  for (const { file } of selectTransactionLogsAfterZxid(parseDataFileNames(files.names).logs, baseSnapshot.zxid)) {
    for await (const recordBatchOrEnd of decodeTransactionLog(files.open(file))) {
      for (const { transaction } of recordBatchOrEnd.kind === 'records' ? recordBatchOrEnd.records : []) {
        if (transaction.zxid > upToZxid) return lastZxid
        if (transaction.zxid <= lastZxid) continue
        onTransaction(transaction)
        lastZxid = transaction.zxid
      }
    }
  }
  return lastZxid
}
