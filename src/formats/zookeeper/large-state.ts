// A state in bounded memory: only znodes that the logs change are held.
// All others are read from the snapshot each time they are needed.

import { type Touched, touchWithParent } from './changed-paths.ts'
import { plainSnapshot } from './check-snapshot.ts'
import type { LogFile } from './choose-files.ts'
import { DamagedFile } from './damage.ts'
import type { Base, DataFiles } from './data-files.ts'
import { followLogs } from './follow-logs.ts'
import { Lineage } from './lineage.ts'
import { hashOf } from './path-hash.ts'
import { type Totals, treeTotals } from './print-tree.ts'
import { isQuota, limitedPaths, Usage } from './quota.ts'
import { applyTransaction, type ReplayRules } from './replay.ts'
import { decodeSnapshot } from './snapshot.ts'
import type { SnapshotZnode } from './snapshot-znode.ts'
import type { Transaction } from './transaction.ts'
import { emptyTree, newTree, parentOf, rememberOwner, type Tree, type Znode } from './tree.ts'
import { checkDigest, digestOfTree, knownDigest } from './tree-digest.ts'
import { type AclTable, Untouched, znodeOf } from './unchanged-znodes.ts'
import type { Handle } from './znode-table.ts'

const CREATED_AT_ONCE = 1024

export type Keyed = readonly [key: string, znode: Znode]

/** Views, valid until the next batch. */
export interface ZnodeBatch {
  /** The position of the first one in the snapshot. */
  readonly first: number
  readonly znodes: readonly SnapshotZnode[]
  readonly acls: AclTable
}

export class DataTree {
  /** The znodes that the logs change. */
  readonly tree: Tree
  readonly rules: ReplayRules
  readonly #files: DataFiles
  readonly #base: Base
  readonly #untouched: Untouched
  /** By position: 1 if the znode is in `tree`. */
  readonly #held: Uint8Array
  /** By position: the number of children. */
  readonly #children: Uint32Array

  constructor(files: DataFiles, base: Base, rules: ReplayRules) {
    this.tree = base.snapshot ? emptyTree() : newTree(rules)
    this.#files = files
    this.#base = base
    this.rules = rules
    this.#untouched = new Untouched(rules)
    this.#held = new Uint8Array(base.znodes)
    this.#children = new Uint32Array(base.znodes)
  }

  get totals(): Totals {
    const held = treeTotals(this.tree, this.rules)
    const rest = this.#untouched.totals
    return {
      znodes: held.znodes + rest.znodes,
      dataBytes: held.dataBytes + rest.dataBytes,
      ephemerals: held.ephemerals + rest.ephemerals,
    }
  }

  /** The number of znodes in the snapshot. */
  get places(): number {
    return this.#base.znodes
  }

  /** Where to cut the paths so that about `atMost` bytes are held at a time. */
  cuts(atMost: number): string[] {
    return this.#untouched.cuts(atMost)
  }

  /** Most data are views: copy what you keep. */
  async *znodes(): AsyncGenerator<Keyed> {
    for await (const batch of this.parentsFirst()) yield* batch
  }

  /**
   * In batches, parents before their children: the snapshot's order, then what the logs created.
   * Data are views: copy what you keep.
   */
  async *parentsFirst(): AsyncGenerator<readonly Keyed[]> {
    const { znodes } = this.tree
    const given = new Uint8Array(znodes.handlesEnd)
    for await (const batch of this.snapshot()) {
      const keyed: Keyed[] = []
      for (const [index, found] of batch.znodes.entries()) {
        const place = batch.first + index
        if (!this.isHeld(place)) {
          keyed.push([found.key, znodeOf(found, this.childrenAt(place), batch.acls)])
          continue
        }
        const handle = znodes.find(found.bytes, found.pathStart, found.pathEnd)
        if (handle === 0) continue
        given[handle] = 1
        keyed.push([found.key, znodes.znode(handle)])
      }
      yield keyed
    }
    yield* this.#created(given)
  }

  /** Whether the logs change this znode. Then it is in the tree, unless they deleted it. */
  isHeld(place: number): boolean {
    return this.#held[place] === 1
  }

  /** For a znode that is not held. */
  childrenAt(place: number): number {
    return this.#children[place] ?? 0
  }

  /**
   * Builds the state at `last`; `touched` is what the logs change.
   * @throws DamagedFile, also if no server can have had this state
   */
  async build(touched: Touched, logs: readonly LogFile[], last: bigint): Promise<void> {
    let digest: Transaction['digest'] = null
    await this.buildUnproven(touched, apply =>
      followLogs({
        base: this.#base.zxid,
        logs,
        open: this.#files.open,
        upTo: last,
        onTransaction: transaction => {
          apply(transaction)
          digest = transaction.digest ?? digest
        },
      }),
    )
    this.#refuseDoubtful(digest, last)
  }

  /** Builds whatever the transactions of `replay` make of the snapshot. @throws DamagedFile */
  async buildUnproven(
    touched: Touched,
    replay: (apply: (transaction: Transaction) => void) => Promise<unknown>,
  ): Promise<void> {
    await this.#load(touched)
    await replay(transaction => applyTransaction(this.tree, transaction, this.rules))
    await this.#settleQuotas()
  }

  async #load(touched: Touched): Promise<void> {
    if (touched.ended.size > 0) await this.#touchEphemerals(touched)
    const { znodes } = this.tree
    const lineage = new Lineage()
    /** By handle. */
    const places: number[] = []
    for await (const { first, znodes: batch, acls } of this.snapshot(this.tree.sessions)) {
      for (const [index, found] of batch.entries()) {
        const place = first + index
        const { bytes, pathStart, pathEnd } = found
        if (touched.paths.has(hashOf(bytes, pathStart, pathEnd)) || isQuota(found.path)) {
          const handle = znodes.addFound(found, acls)
          if (found.isOwned) rememberOwner(this.tree, handle)
          places[handle] = place
          this.#held[place] = 1
        } else this.#untouched.add(found, acls)
        const parent = lineage.depthFirst ? lineage.parentOf(found, place) : undefined
        if (parent !== undefined) this.#children[parent] = this.childrenAt(parent) + 1
      }
    }
    touched.paths.clear() // from here on #held says it
    if (!lineage.depthFirst) await this.#countByName()
    for (const handle of znodes.handles()) znodes.addChildren(handle, this.childrenAt(places[handle] ?? 0))
  }

  /** Servers count usage below a quota without transactions. */
  async #settleQuotas(): Promise<void> {
    const usages = limitedPaths(this.tree).map(path => new Usage(path))
    if (usages.length === 0) return
    for (const usage of usages) usage.addAll(this.tree)
    for await (const { first, znodes } of this.snapshot()) {
      for (const [index, { path, dataBytes }] of znodes.entries()) {
        if (!this.isHeld(first + index)) for (const usage of usages) usage.add(path, dataBytes)
      }
    }
    for (const usage of usages) usage.settle(this.tree)
  }

  #refuseDoubtful(digest: Transaction['digest'], zxid: bigint): void {
    const { orphaned, znodes } = this.tree
    if (orphaned !== undefined)
      throw new DamagedFile(0, `no children of ${orphaned}, which the logs delete`, 'some that the logs do not know')
    if (digest && knownDigest(digest.version) && this.rules === '3.6')
      checkDigest(digest.tree, zxid, digestOfTree(this.tree), this.#untouched.digest)
    const unknown = this.#untouched.withoutAcl ?? znodes.withoutAcl
    if (unknown !== undefined) throw new DamagedFile(0, `an ACL for ${unknown}`, 'an id without entries')
  }

  /** Reads all znodes in the snapshot's order, and its sessions into `sessions`. */
  async *snapshot(sessions?: Map<bigint, number>): AsyncGenerator<ZnodeBatch> {
    const { snapshot, znodes } = this.#base
    if (!snapshot) return
    let acls: AclTable = new Map()
    let next = 0
    for await (const part of decodeSnapshot(plainSnapshot(this.#files.open(snapshot.file), snapshot.compression))) {
      if (part.kind === 'sessions') for (const { id, timeoutMs } of part.sessions) sessions?.set(id, timeoutMs)
      else if (part.kind === 'acls') acls = part.acls
      else if (part.kind === 'znodes') {
        const first = next
        next += part.znodes.length
        if (next > znodes) throw new DamagedFile(0, `${znodes} znodes, as when it was read before`, 'more')
        yield { first, znodes: part.znodes, acls }
      }
    }
  }

  /** The znodes that were not `given`, by path. */
  *#created(given: Uint8Array): Generator<readonly Keyed[]> {
    const { znodes } = this.tree
    const created: { readonly key: string; readonly handle: Handle }[] = []
    for (const handle of znodes.handles()) if (given[handle] === 0) created.push({ key: znodes.key(handle), handle })
    created.sort((a, b) => (a.key < b.key ? -1 : 1))
    for (let at = 0; at < created.length; at += CREATED_AT_ONCE) {
      yield created.slice(at, at + CREATED_AT_ONCE).map(({ key, handle }): Keyed => [key, znodes.znode(handle)])
    }
  }

  /** Ephemerals disappear with their sessions, though no transaction names them. */
  async #touchEphemerals(touched: Touched): Promise<void> {
    for await (const { znodes } of this.snapshot()) {
      for (const found of znodes) {
        if (found.isOwned && touched.ended.has(found.ephemeralOwner)) touchWithParent(touched, found.path)
      }
    }
  }

  /** For snapshots that are not in depth-first order: finds parents by their names. */
  async #countByName(): Promise<void> {
    this.#children.fill(0)
    const counts = new Map<string, number>()
    for await (const { znodes } of this.snapshot()) {
      for (const { key } of znodes) if (key !== '') counts.set(parentOf(key), (counts.get(parentOf(key)) ?? 0) + 1)
    }
    for await (const { first, znodes } of this.snapshot()) {
      for (const [index, { key }] of znodes.entries()) {
        this.#children[first + index] = counts.get(key) ?? 0
        counts.delete(key)
        if (key !== '' && counts.has(parentOf(key))) {
          throw new DamagedFile(0, 'every znode behind its parent', `${key} without one`)
        }
      }
    }
  }
}
