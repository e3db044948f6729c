// Counts the applications' znodes directly below the root, to tell whether a tree is empty without keeping it.
import { type ByteSpan, findLastSlash } from './byte-range.ts'
import type { ByteString } from './jute.ts'
import type { SnapshotZnode } from './snapshot-znode.ts'
import type { TxnBody } from './transaction.ts'
import { getClientVisibleOwner } from './tree.ts'
import { isTopLevelApplicationPath } from './znode-path.ts'

/** Leaves out ephemeral znodes, which no restore brings back. */
export class TopLevelZnodeTracker {
  readonly #keys = new Set<ByteString>()

  add(znode: SnapshotZnode): void {
    if (findLastSlash(znode.bytes, znode.pathStart, znode.pathEnd) !== znode.pathStart) return
    if (getClientVisibleOwner(znode.ephemeralOwner, '3.6') === 0n) this.#keys.add(znode.key)
  }

  apply(change: TxnBody): void {
    if (change.kind === 'multi' && !change.subChanges.some(({ kind }) => kind === 'error'))
      for (const subChange of change.subChanges) this.apply(subChange)
    if (change.kind === 'delete' && isTopLevel(change.path)) this.#keys.delete(change.path.latin1())
    if (change.kind === 'create' && change.lifetime.kind !== 'ephemeral' && isTopLevel(change.path))
      this.#keys.add(change.path.latin1())
  }

  get count(): number {
    return [...this.#keys].filter(key => isTopLevelApplicationPath(key, '')).length
  }
}

const isTopLevel = (path: ByteSpan): boolean => path.lastSlash === path.start
