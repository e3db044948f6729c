// The znodes that were read through the API. Their stats are in a table outside V8's heap, and their JSON lines are
// compressed. A znode that is read again gets a new line, and the old one is skipped in the end.

import { OperationError } from '../../../base/errors.ts'
import type { Suggestion } from '../../../base/text/suggestion.ts'
import { ByteSpan } from '../../../formats/zookeeper/byte-range.ts'
import { emptyChildListBytes, type LongestChildList } from '../../../formats/zookeeper/child-lists.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { LastingZnodeTracker, type SeenZnode } from '../../../formats/zookeeper/lasting-znodes.ts'
import { countChildEntryBytes } from '../../../formats/zookeeper/parent-table.ts'
import { type ZnodeTotals, znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { dcosctlZnodePath, getParentZnodePath } from '../../../formats/zookeeper/znode-path.ts'
import type { LargestZnode } from '../../../formats/zookeeper/znode-sizes.ts'
import { type Znode, type ZnodeHandle, ZnodeTable } from '../../../formats/zookeeper/znode-table.ts'
import type { BatchClient } from '../batch/client.ts'
import { readChildCount, readCreatedChildCount, readPzxid, sharedStatBytes } from '../batch/stat.ts'
import { adminSuggestion } from '../session/errors.ts'
import { logInAsAllowedUser } from '../session/login-advice.ts'
import { hasMaskedAclPasswordDigest } from '../temporary-acl.ts'
import { CompressedLineBuffer } from './compressed-lines.ts'
import type { ConsistencyTracker } from './consistency.ts'
import { type WalkedZnode, type WalkOptions, walkZnodes } from './walk.ts'
import { formatApiZnodeLine } from './znode-line.ts'

/**
 * Thrown if the user in the cluster file is not allowed to read some znodes. A copy without them would not be a backup.
 */
export class UnreadableZnodesError extends OperationError {
  override readonly name = 'UnreadableZnodesError'
  readonly suggestion: Suggestion
  constructor(message: string, suggestion: Suggestion) {
    super(message)
    this.suggestion = suggestion
  }
}

const formatPaths = ([firstPath = '', ...otherPaths]: readonly ByteString[]): string =>
  znodeKeyToPath(firstPath) + (otherPaths.length > 0 ? ` and ${otherPaths.length} more` : '')

/** What is known of a copied znode without unpacking its line. */
export type CopiedZnode = Omit<Znode, 'data'>

/** In the table, a znode's data is replaced by two numbers: the index of its line, and the length of its data. */
const recordBytes = 8

export class ZnodeCopy {
  readonly #znodeTable = new ZnodeTable()
  readonly #jsonLines = new CompressedLineBuffer()
  readonly #recordBuffer = Buffer.alloc(recordBytes)

  has(path: ByteString): boolean {
    return this.#znodeTable.findKey(path) !== 0
  }

  get(path: ByteString): CopiedZnode | undefined {
    const znodeHandle = this.#znodeTable.findKey(path)
    return znodeHandle === 0 ? undefined : this.#znodeTable.znode(znodeHandle)
  }

  getDataBytes(path: ByteString): number {
    const znodeHandle = this.#znodeTable.findKey(path)
    return znodeHandle === 0 ? 0 : this.#readRecord(znodeHandle).dataBytes
  }

  *paths(): Generator<ByteString> {
    for (const znodeHandle of this.#znodeTable.handles()) yield this.#znodeTable.key(znodeHandle)
  }

  put(znode: WalkedZnode): void {
    const { path, data, acl, stat } = znode
    const znodeTable = this.#znodeTable
    this.remove(path)
    this.#recordBuffer.writeUInt32BE(this.#jsonLines.add(formatApiZnodeLine(znode)), 0)
    this.#recordBuffer.writeUInt32BE(data?.length ?? 0, 4)
    const pathSpan = new ByteSpan(Buffer.from(path, 'latin1'), 0, path.length)
    const newZnodeHandle = znodeTable.add(pathSpan, new ByteSpan(this.#recordBuffer, 0, recordBytes), acl)
    const { bytes, start: statOffset } = znodeTable.stat(newZnodeHandle)
    stat.copy(bytes, statOffset, 0, sharedStatBytes)
    znodeTable.setPzxid(newZnodeHandle, readPzxid(stat))
    znodeTable.setCversion(newZnodeHandle, readCreatedChildCount(stat))
    znodeTable.addChildren(newZnodeHandle, readChildCount(stat))
  }

  remove(path: ByteString): void {
    const znodeHandle = this.#znodeTable.findKey(path)
    if (znodeHandle !== 0) this.#znodeTable.remove(znodeHandle)
  }

  /**
   * Reads these znodes again, and the znodes below them that the copy lacks. `/dcosctl` is left out.
   * @throws UnreadableZnodesError, ZookeeperConnectionLostError, ZooKeeperError
   */
  async read(
    client: BatchClient,
    rootPaths: readonly ByteString[],
    { onZnode, ...walkOptions }: Partial<Omit<WalkOptions, 'isWanted'>> = {},
  ): Promise<ConsistencyTracker> {
    const pathsWithMaskedAcl: ByteString[] = []
    const { bounds: consistency, unreadable } = await walkZnodes(client, rootPaths, {
      ...walkOptions,
      isWanted: path => path !== dcosctlZnodePath && !this.has(path),
      onZnode: znode => {
        if (hasMaskedAclPasswordDigest(znode.acl)) pathsWithMaskedAcl.push(znode.path)
        onZnode?.(znode)
        this.put(znode)
      },
    })
    if (unreadable.length > 0)
      throw new UnreadableZnodesError(`${formatPaths(unreadable)} can't be read (NoAuth)`, logInAsAllowedUser)
    if (pathsWithMaskedAcl.length > 0)
      throw new UnreadableZnodesError(
        `the ACL of ${formatPaths(pathsWithMaskedAcl)} can't be read whole: ZooKeeper shows its digests only to a user with the admin right`,
        adminSuggestion,
      )
    return consistency
  }

  /** Returns the znodes whose stat and copy differ in their child count. The root has `omittedRootChildCount` more. */
  findWrongChildCounts(omittedRootChildCount: number): readonly ByteString[] {
    const table = this.#znodeTable
    const childCountByHandle = new Int32Array(table.handlesEnd)
    childCountByHandle[table.findKey('/')] = omittedRootChildCount
    for (const copiedPath of this.paths()) {
      const parentHandle = copiedPath === '/' ? 0 : table.findKey(getParentZnodePath(copiedPath))
      childCountByHandle[parentHandle] = (childCountByHandle[parentHandle] ?? 0) + 1
    }
    const miscountedHandles = table.handles().filter(handle => childCountByHandle[handle] !== table.children(handle))
    return miscountedHandles.map(handle => table.key(handle)).toArray()
  }

  /** Removes the znodes whose parent was gone when it was to be read, and returns them. Readers refuse such a copy. */
  removeOrphans(): readonly ByteString[] {
    const orphanPaths = this.paths()
      .filter(copiedPath => !this.has(getParentZnodePath(copiedPath)))
      .toArray()
    for (const orphanPath of orphanPaths) this.remove(orphanPath)
    return orphanPaths.length === 0 ? [] : [...orphanPaths, ...this.removeOrphans()]
  }

  summarize(): { readonly totals: ZnodeTotals; readonly largest: LargestZnode } {
    const totals = { znodes: this.#znodeTable.size, dataBytes: 0, ephemerals: 0 }
    let largestZnode: LargestZnode = { key: '', dataBytes: 0 }
    for (const znodeHandle of this.#znodeTable.handles()) {
      const { dataBytes } = this.#readRecord(znodeHandle)
      totals.dataBytes += dataBytes
      if (this.#znodeTable.ephemeralOwner(znodeHandle) !== 0n) totals.ephemerals++
      if (dataBytes > largestZnode.dataBytes) largestZnode = { key: this.#znodeTable.key(znodeHandle), dataBytes }
    }
    return { totals, largest: largestZnode }
  }

  findLongestChildList(): LongestChildList {
    const table = this.#znodeTable
    const entryBytesByHandle = new Uint32Array(table.handlesEnd)
    let longest: LongestChildList = { key: '/', answerBytes: emptyChildListBytes }
    for (const path of this.paths()) {
      if (path === '/') continue
      const parentPath = getParentZnodePath(path)
      const parentHandle = table.findKey(parentPath)
      const nameBytes = path.length - path.lastIndexOf('/') - 1
      const entryBytes = (entryBytesByHandle[parentHandle] ?? 0) + countChildEntryBytes(nameBytes)
      entryBytesByHandle[parentHandle] = entryBytes

      const answerBytes = emptyChildListBytes + entryBytes
      if (answerBytes > longest.answerBytes) longest = { key: parentPath, answerBytes }
    }
    return longest
  }

  countLasting(chroot: string): LastingZnodeTracker {
    const table = this.#znodeTable
    const describe = (handle: ZnodeHandle): SeenZnode => ({
      isEphemeral: table.ephemeralOwner(handle) !== 0n,
      isEmptied: table.children(handle) === 0 && table.cversion(handle) > 0 && this.#readRecord(handle).dataBytes === 0,
    })
    const tracker = new LastingZnodeTracker(chroot)
    tracker.addSeen(table.handles().map(handle => [table.key(handle), describe(handle)] as const))
    return tracker
  }

  /** Streams one line for each znode, once. The stream does not keep the table in memory. */
  takeLines(): AsyncGenerator<Uint8Array> {
    const isCurrentByLineIndex = new Uint8Array(this.#jsonLines.lineCount)
    for (const znodeHandle of this.#znodeTable.handles()) isCurrentByLineIndex[this.#readRecord(znodeHandle).line] = 1
    return this.#jsonLines.bytes(isMarkedIn(isCurrentByLineIndex))
  }

  discard(): void {
    this.#jsonLines.discard()
  }

  #readRecord(znodeHandle: ZnodeHandle): { readonly line: number; readonly dataBytes: number } {
    const record = this.#znodeTable.data(znodeHandle)
    if (!record) throw new TypeError('a copied znode has no record')
    return { line: record.bytes.readUInt32BE(record.start), dataBytes: record.bytes.readUInt32BE(record.start + 4) }
  }
}

const isMarkedIn =
  (lineMarks: Uint8Array) =>
  (lineIndex: number): boolean =>
    lineMarks[lineIndex] === 1
