// Builds the tree that a server would load from its files, even if it is wrong. Unlike `inspect`, a server skips lost
// transactions (apache/zookeeper FileTxnSnapLog.restore).
import { nothingTouched, touch } from './changed-paths.ts'
import { dataFiles, higherZxid, neededLogs } from './choose-files.ts'
import { DamagedFile, hex } from './damage.ts'
import type { Base, DataFiles } from './data-files.ts'
import { listBases } from './inspect.ts'
import { DataTree } from './large-state.ts'
import type { Transaction } from './transaction.ts'
import { decodeLog } from './transaction-log.ts'

/**
 * The tree, or the reason for failure. `isRace` means that the files were copied at a bad moment, and another copy may
 * work.
 */
export type LoadedTree = { readonly state: DataTree } | { readonly why: string; readonly isRace: boolean }

/** Builds the tree up to `zxid`, which the server must have applied before its files were copied. */
export async function loadTree(files: DataFiles, zxid: bigint): Promise<LoadedTree> {
  const { snapshots, logs } = dataFiles(files.names)
  const { value: base } = await listBases(files, snapshots, logs, {}, () => {}).next()
  if (!base) return { why: 'its snapshot is damaged', isRace: false }
  if (higherZxid(base.zxid, higherZxid(base.latestSeen, base.fuzzEnd ?? 0n)) > zxid)
    return { why: `its snapshot is newer than ${hex(zxid)}`, isRace: true }
  const replay = (apply: (transaction: Transaction) => void) => replayLogs(files, base, zxid, apply)
  const touched = nothingTouched()
  let since35 = base.since36
  const last = await replay(transaction => {
    touch(touched, transaction)
    since35 ||= transaction.since35
  })
  // If a new leader has written nothing yet, its zxid is in no log.
  if (last !== zxid && (zxid & 0xffff_ffffn) !== 0n) return { why: `its logs end at ${hex(last)}`, isRace: true }
  const state = new DataTree(files, base, since35 ? '3.6' : '3.4')
  try {
    await state.buildUnproven(touched, replay)
    return { state }
  } catch (error) {
    if (error instanceof DamagedFile) return { why: error.message, isRace: false }
    throw error
  }
}

/** Returns the last zxid that was applied. */
async function replayLogs(
  files: DataFiles,
  base: Base,
  upTo: bigint,
  apply: (transaction: Transaction) => void,
): Promise<bigint> {
  let last = base.zxid
  for (const { file } of neededLogs(dataFiles(files.names).logs, base.zxid)) {
    for await (const part of decodeLog(files.open(file))) {
      for (const { transaction } of part.kind === 'records' ? part.records : []) {
        if (transaction.zxid > upTo) return last
        if (transaction.zxid <= last) continue
        apply(transaction)
        last = transaction.zxid
      }
    }
  }
  return last
}
