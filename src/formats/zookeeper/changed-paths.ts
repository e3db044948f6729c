// Collects the znodes that the logs change. Only those need to be held in memory.

import { lastSlash, type Span } from './byte-range.ts'
import { HashSet } from './hash-set.ts'
import { hashOf } from './path-hash.ts'
import type { Transaction, TxnBody } from './transaction.ts'

export interface Touched {
  /**
   * Hashes of the changed paths, including the parents of created or deleted znodes. A hash collision only keeps one
   * more znode in memory.
   */
  readonly paths: HashSet
  /** The sessions that ended. Their ephemeral znodes in the snapshot disappear too. */
  readonly ended: Set<bigint>
}

export const nothingTouched = (): Touched => ({ paths: new HashSet(), ended: new Set() })

export function touch(touched: Touched, transaction: Transaction, change: TxnBody = transaction.change): void {
  switch (change.kind) {
    case 'create':
    case 'delete':
      touchWithParent(touched, change.path)
      return
    case 'setData':
    case 'setAcl': {
      const { bytes, start, end, length } = change.path
      touched.paths.add(hashOf(bytes, start, length === 1 ? start : end))
      return
    }
    case 'closeSession':
      touched.ended.add(transaction.session)
      for (const path of change.paths ?? []) touchWithParent(touched, path)
      return
    case 'multi':
      for (const part of change.changes) touch(touched, transaction, part)
      return
    case 'createSession':
    case 'check':
    case 'error':
      return
  }
}

/** Creating or deleting a child also changes its parent's stat. */
export function touchWithParent({ paths }: Touched, { bytes, start, end }: Span): void {
  paths.add(hashOf(bytes, start, end))
  paths.add(hashOf(bytes, start, Math.max(lastSlash(bytes, start, end), start)))
}
