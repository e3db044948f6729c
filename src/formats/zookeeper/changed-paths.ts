// Collects the znodes that the logs change. Only those need to be held in memory.

import { type ByteSpan, findLastSlash } from './byte-range.ts'
import { HashSet } from './hash-set.ts'
import { hashPath } from './path-hash.ts'
import type { Transaction, TxnBody } from './transaction.ts'

export interface ChangedPaths {
  /**
   * Hashes of the changed paths, including the parents of created or deleted znodes. A hash collision only keeps one
   * more znode in memory.
   */
  readonly pathHashes: HashSet
  /** The sessions that ended. Their ephemeral znodes in the snapshot disappear too. */
  readonly ended: Set<bigint>
}

export const createChangedPaths = (): ChangedPaths => ({ pathHashes: new HashSet(), ended: new Set() })

export function recordChangedPaths(
  changedPaths: ChangedPaths,
  transaction: Transaction,
  txnBody: TxnBody = transaction.change,
): void {
  switch (txnBody.kind) {
    case 'create':
    case 'delete':
      recordPathAndParent(changedPaths, txnBody.path)
      return
    case 'setData':
    case 'setAcl': {
      const { bytes, start, end, length } = txnBody.path
      changedPaths.pathHashes.add(hashPath(bytes, start, length === 1 ? start : end))
      return
    }
    case 'closeSession':
      changedPaths.ended.add(transaction.session)
      for (const ephemeralPath of txnBody.paths ?? []) recordPathAndParent(changedPaths, ephemeralPath)
      return
    case 'multi':
      for (const subChange of txnBody.subChanges) recordChangedPaths(changedPaths, transaction, subChange)
      return
    case 'createSession':
    case 'check':
    case 'error':
      return
  }
}

/** Records a created or deleted path as changed, and its parent too, whose stat changes with it. */
export function recordPathAndParent({ pathHashes }: ChangedPaths, { bytes, start, end }: ByteSpan): void {
  pathHashes.add(hashPath(bytes, start, end))
  pathHashes.add(hashPath(bytes, start, Math.max(findLastSlash(bytes, start, end), start)))
}
