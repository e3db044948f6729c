// Counts the applications' lasting znodes in a snapshot and its logs, or as a client sees them. It keeps the paths of
// parents, and only a hash of every other znode.

import { hash } from 'node:crypto'
import { allApplicationLayouts } from './applications.ts'
import { findLastSlash } from './byte-range.ts'
import { HashSet } from './hash-set.ts'
import type { ByteString } from './jute.ts'
import { endsInSequenceNumber, ParentTable } from './parent-table.ts'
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

/** What a client can tell of a znode. The API shows containers and TTL znodes like others. */
export interface SeenZnode {
  readonly isEphemeral: boolean
  /** True if it has neither data nor children, but has had children. So has a container that is about to be removed. */
  readonly isEmptied: boolean
}

const maxListedTopLevel = 100

const describeTopLevel = (paths: readonly ByteString[]): Pick<LastingZnodeCounts, 'topLevelZnodes' | 'topLevel'> => ({
  topLevelZnodes: paths.length,
  ...(paths.length <= maxListedTopLevel && { topLevel: paths.map(path => hash('sha256', path).slice(0, 8)).sort() }),
})

const slash = 0x2f

function isAtOrBelowRoot(bytes: Uint8Array, start: number, end: number, root: Uint8Array): boolean {
  let matched = 0
  while (matched < root.length && start + matched < end && bytes[start + matched] === root[matched]) matched++
  return matched === root.length && (start + matched === end || bytes[start + matched] === slash)
}

/** The last name of each application's first marker. A number made of length and first letter rules most names out. */
const markerNames = new Set(allApplicationLayouts.flatMap(({ markerPaths }) => markerPaths[0]?.split('/').at(-1) ?? []))
const toNameCode = (length: number, firstByte: number): number => (Math.min(length, 31) << 8) | firstByte
const isMarkerNameCode = new Uint8Array(toNameCode(31, 255) + 1)
for (const name of markerNames) isMarkerNameCode[toNameCode(name.length, name.charCodeAt(0))] = 1

/**
 * Keeps sets beside its counters, because a snapshot already has some of the changes in its logs. Paths with the same
 * hash count once: about a hundred in a million.
 */
export class LastingZnodeTracker {
  /** False once it has got a znode from a client. */
  knowsLifetimes = true
  readonly parents = new ParentTable()
  readonly topLevel = new Set<ByteString>()
  /** The znodes that may be the first marker of an application. */
  readonly possibleMarkers = new Set<ByteString>()
  readonly #lasting = new HashSet()
  readonly #expiring = new HashSet()
  readonly #ownRoots: readonly Buffer[]

  /** Below a chroot, `/zookeeper` belongs to an application. */
  constructor(chroot = '') {
    this.#ownRoots = [dcosctlZnodePath, ...(chroot === '' ? ['/zookeeper'] : [])].map(path => Buffer.from(path))
  }

  add(znode: SnapshotZnode): void {
    const { bytes, pathStart, pathEnd, isOwned } = znode
    const isEphemeral = isOwned && getClientVisibleOwner(znode.ephemeralOwner, '3.6') !== 0n
    if (isEphemeral) this.#addEphemeral(bytes, pathStart, pathEnd)
    else this.#add(bytes, pathStart, pathEnd, isOwned)
  }

  apply(change: TxnBody): void {
    if (change.kind === 'multi' && !change.subChanges.some(({ kind }) => kind === 'error'))
      for (const subChange of change.subChanges) this.apply(subChange)
    if (change.kind === 'delete') this.#delete(change.path.bytes, change.path.start, change.path.end)
    if (change.kind !== 'create') return

    const { path, lifetime } = change
    if (lifetime.kind === 'ephemeral') this.#addEphemeral(path.bytes, path.start, path.end)
    else this.#add(path.bytes, path.start, path.end, lifetime.kind !== 'persistent')
  }

  /** Each znode above an ephemeral or an emptied one may be a container. */
  addSeen(znodes: Iterable<readonly [ByteString, SeenZnode]>): void {
    this.knowsLifetimes = false
    const possibleContainers = new Set<ByteString>()
    for (const [path, { isEphemeral, isEmptied }] of znodes) {
      const bytes = Buffer.from(path, 'latin1')
      if (isEphemeral) this.#addEphemeral(bytes, 0, bytes.length)
      else this.#add(bytes, 0, bytes.length, false)

      let container = isEphemeral ? getParentPath(path) : isEmptied ? path : ''
      for (; container !== '' && !possibleContainers.has(container); container = getParentPath(container))
        possibleContainers.add(container)
    }

    for (const path of possibleContainers) {
      const bytes = Buffer.from(path, 'latin1')
      if (this.#delete(bytes, 0, bytes.length)) this.#add(bytes, 0, bytes.length, true)
    }
  }

  /** False for an ephemeral znode. */
  has(path: ByteString): boolean {
    return this.#lasting.has(hashKey(path))
  }

  mayExpire(path: ByteString): boolean {
    return this.#expiring.has(hashKey(path))
  }

  countChildren(path: ByteString): number {
    const index = this.parents.find(path)
    return index < 0 ? 0 : this.parents.count(index, 'children')
  }

  get counts(): LastingZnodeCounts {
    return {
      lastingZnodes: this.#lasting.size,
      expiringZnodes: this.#expiring.size,
      ...describeTopLevel([...this.topLevel]),
    }
  }

  /** True for the root, and for the znodes of the server and of dcosctl. */
  isOwnPath(bytes: Uint8Array, start: number, end: number): boolean {
    for (const root of this.#ownRoots) if (isAtOrBelowRoot(bytes, start, end, root)) return true
    return end - start <= 1
  }

  #addEphemeral(bytes: Buffer, start: number, end: number): void {
    if (!this.isOwnPath(bytes, start, end))
      this.parents.noteEphemeral(this.parents.findOrAdd(bytes, start, findLastSlash(bytes, start, end)))
  }

  #add(bytes: Buffer, start: number, end: number, expires: boolean): void {
    if (this.isOwnPath(bytes, start, end)) return
    const pathHash = hashPath(bytes, start, end)
    const lastSlash = findLastSlash(bytes, start, end)
    if (lastSlash === start) this.topLevel.add(bytes.toString('latin1', start, end))
    const mayBeMarker = isMarkerNameCode[toNameCode(end - lastSlash - 1, bytes[lastSlash + 1] ?? 0)] === 1
    if (mayBeMarker && markerNames.has(bytes.toString('latin1', lastSlash + 1, end)))
      this.possibleMarkers.add(bytes.toString('latin1', start, end))

    if (!this.#lasting.add(pathHash)) return
    if (expires) this.#expiring.add(pathHash)

    const parent = this.parents.findOrAdd(bytes, start, lastSlash)
    this.parents.countChildName(parent, end - lastSlash - 1, 1)
    if (!endsInSequenceNumber(bytes, start, end)) this.parents.addChildren(parent, 1, expires)
  }

  /** Returns false if there was no such znode. */
  #delete(bytes: Buffer, start: number, end: number): boolean {
    const pathHash = hashPath(bytes, start, end)
    const lastSlash = findLastSlash(bytes, start, end)
    if (lastSlash === start) this.topLevel.delete(bytes.toString('latin1', start, end))
    if (!this.#lasting.has(pathHash)) return false

    const expires = this.#expiring.has(pathHash)
    this.#lasting.delete(pathHash)
    if (expires) this.#expiring.delete(pathHash)

    const parent = this.parents.findOrAdd(bytes, start, lastSlash)
    this.parents.countChildName(parent, end - lastSlash - 1, -1)
    if (!endsInSequenceNumber(bytes, start, end)) this.parents.addChildren(parent, -1, expires)
    return true
  }
}

const getParentPath = (path: ByteString): ByteString => path.slice(0, Math.max(0, path.lastIndexOf('/')))

const hashKey = (path: ByteString): number => hashPath(Buffer.from(path, 'latin1'), 0, path.length)
