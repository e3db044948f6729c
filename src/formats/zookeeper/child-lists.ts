// Finds the longest list of children in a snapshot and its logs, without keeping the tree.

import { ByteSpan } from './byte-range.ts'
import { HashSet } from './hash-set.ts'
import type { ByteString } from './jute.ts'
import type { LastingZnodeTracker } from './lasting-znodes.ts'
import { hashPath } from './path-hash.ts'
import type { SnapshotZnode } from './snapshot-znode.ts'
import type { TxnBody } from './transaction.ts'
import { getClientVisibleOwner } from './tree.ts'

/** The znode whose children need the largest answer. */
export interface LongestChildList {
  readonly key: ByteString
  /** The size of that answer, which a Java client compares with its jute.maxbuffer. */
  readonly answerBytes: number
}

/** An answer to getChildren2 has a header, the number of names, and a stat (zookeeper.jute). */
export const emptyChildListBytes = 16 + 4 + 68

/**
 * The tracker of lasting znodes counts their names already, and must get the same znodes and changes. This one adds the
 * names that it leaves out: the ephemeral znodes, and those of the server and of dcosctl.
 */
export class ChildListTracker {
  /** A snapshot already has some of the changes in its logs, and those must not count twice. */
  readonly #existing = new HashSet()
  readonly #lasting: LastingZnodeTracker
  /** Before 3.6, the end of a session does not name the znodes that it deletes. */
  readonly #ephemeralsBySession = new Map<bigint, Set<ByteString>>()

  constructor(lasting: LastingZnodeTracker) {
    this.#lasting = lasting
  }

  add(znode: SnapshotZnode): void {
    const session = znode.isOwned ? getClientVisibleOwner(znode.ephemeralOwner, '3.6') : 0n
    if (session !== 0n) this.#addEphemeral(session, znode.key)
    if (session !== 0n || this.#lasting.isOwnPath(znode.bytes, znode.pathStart, znode.pathEnd)) this.#add(znode.path)
  }

  /** `session` is the one that made the change. */
  apply(change: TxnBody, session: bigint): void {
    switch (change.kind) {
      case 'multi':
        if (change.subChanges.some(({ kind }) => kind === 'error')) return
        for (const subChange of change.subChanges) this.apply(subChange, session)
        return
      case 'create': {
        const { path, lifetime } = change
        if (lifetime.kind === 'ephemeral') this.#addEphemeral(session, path.latin1())
        if (lifetime.kind === 'ephemeral' || this.#lasting.isOwnPath(path.bytes, path.start, path.end)) this.#add(path)
        return
      }
      case 'delete':
        this.#delete(change.path)
        this.#ephemeralsBySession.get(session)?.delete(change.path.latin1())
        return
      case 'closeSession':
        for (const path of change.paths ?? this.#listEphemerals(session)) this.#delete(path)
        this.#ephemeralsBySession.delete(session)
        return
    }
  }

  get longest(): LongestChildList {
    const { parents } = this.#lasting
    let longest = 0
    for (let index = 1; index < parents.size; index++)
      if (parents.count(index, 'entryBytes') > parents.count(longest, 'entryBytes')) longest = index
    return { key: parents.getPath(longest), answerBytes: emptyChildListBytes + parents.count(longest, 'entryBytes') }
  }

  #add({ bytes, start, end, lastSlash }: ByteSpan): void {
    const isRoot = end - start <= 1
    if (isRoot || !this.#existing.add(hashPath(bytes, start, end))) return

    const { parents } = this.#lasting
    parents.countChildName(parents.findOrAdd(bytes, start, lastSlash), end - lastSlash - 1, 1)
  }

  #delete({ bytes, start, end, lastSlash }: ByteSpan): void {
    const pathHash = hashPath(bytes, start, end)
    if (!this.#existing.has(pathHash)) return
    this.#existing.delete(pathHash)

    const { parents } = this.#lasting
    parents.countChildName(parents.findOrAdd(bytes, start, lastSlash), end - lastSlash - 1, -1)
  }

  #addEphemeral(session: bigint, key: ByteString): void {
    this.#ephemeralsBySession.getOrInsertComputed(session, () => new Set()).add(key)
  }

  #listEphemerals(session: bigint): readonly ByteSpan[] {
    const keys = [...(this.#ephemeralsBySession.get(session) ?? [])]
    return keys.map(key => new ByteSpan(Buffer.from(key, 'latin1'), 0, key.length))
  }
}
