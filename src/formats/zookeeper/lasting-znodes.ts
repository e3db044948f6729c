// Counts the applications' lasting znodes in a snapshot and its logs, without keeping the tree.
import { hash } from 'node:crypto'
import { type ByteSpan, findLastSlash } from './byte-range.ts'
import { HashSet } from './hash-set.ts'
import type { ByteString } from './jute.ts'
import { hashPath } from './path-hash.ts'
import type { SnapshotZnode } from './snapshot-znode.ts'
import type { TxnBody } from './transaction.ts'
import { getClientVisibleOwner } from './tree.ts'
import { dcosctlZnodePath } from './znode-path.ts'

/** The applications' znodes that are not ephemeral. */
export interface LastingZnodeCounts {
  readonly lastingZnodes: number
  /** Those of them that the server may delete by itself, as containers or for their TTL. */
  readonly expiringZnodes: number
  /** Those of them that are directly below the root. */
  readonly topLevelZnodes: number
  /** A short hash of each of those, unless there are very many. */
  readonly topLevel?: string[]
}

const maxListedTopLevel = 100

export const describeTopLevel = (
  paths: readonly ByteString[],
): Pick<LastingZnodeCounts, 'topLevelZnodes' | 'topLevel'> => ({
  topLevelZnodes: paths.length,
  ...(paths.length <= maxListedTopLevel && { topLevel: paths.map(path => hash('sha256', path).slice(0, 8)).sort() }),
})

const ownRoots = [dcosctlZnodePath, '/zookeeper'].map(path => Buffer.from(path))
const slash = 0x2f

function isOwnPath(bytes: Uint8Array, start: number, end: number): boolean {
  for (const root of ownRoots) {
    let matched = 0
    while (matched < root.length && start + matched < end && bytes[start + matched] === root[matched]) matched++
    if (matched === root.length && (start + matched === end || bytes[start + matched] === slash)) return true
  }
  return end - start <= 1
}

/**
 * Keeps sets instead of counters, because a snapshot already has some of the changes in its logs. Paths with the same
 * hash count once: about a hundred in a million.
 */
export class LastingZnodeTracker {
  readonly #lasting = new HashSet()
  readonly #expiring = new HashSet()
  readonly #topLevel = new Set<ByteString>()

  add(znode: SnapshotZnode): void {
    const { bytes, pathStart, pathEnd, isOwned } = znode
    if (isOwned && getClientVisibleOwner(znode.ephemeralOwner, '3.6') !== 0n) return
    if (this.#add(bytes, pathStart, pathEnd, isOwned) && findLastSlash(bytes, pathStart, pathEnd) === pathStart)
      this.#topLevel.add(znode.key)
  }

  apply(change: TxnBody): void {
    if (change.kind === 'multi' && !change.subChanges.some(({ kind }) => kind === 'error'))
      for (const subChange of change.subChanges) this.apply(subChange)
    if (change.kind === 'delete') this.#delete(change.path)
    if (change.kind !== 'create' || change.lifetime.kind === 'ephemeral') return
    const { path, lifetime } = change
    if (this.#add(path.bytes, path.start, path.end, lifetime.kind !== 'persistent') && isTopLevel(path))
      this.#topLevel.add(path.latin1())
  }

  get counts(): LastingZnodeCounts {
    return {
      lastingZnodes: this.#lasting.size,
      expiringZnodes: this.#expiring.size,
      ...describeTopLevel([...this.#topLevel]),
    }
  }

  /** Returns false for a path that belongs to no application. */
  #add(bytes: Uint8Array, start: number, end: number, expires: boolean): boolean {
    if (isOwnPath(bytes, start, end)) return false
    const pathHash = hashPath(bytes, start, end)
    this.#lasting.add(pathHash)
    if (expires) this.#expiring.add(pathHash)
    return true
  }

  #delete(path: ByteSpan): void {
    const pathHash = hashPath(path.bytes, path.start, path.end)
    this.#lasting.delete(pathHash)
    this.#expiring.delete(pathHash)
    if (isTopLevel(path)) this.#topLevel.delete(path.latin1())
  }
}

const isTopLevel = (path: ByteSpan): boolean => path.lastSlash === path.start
