// Collects the znodes of a backup's subtree that can be restored, and applies the edits of applications to them.

import {
  belongsToQuota,
  isRestorablePath,
  isTokenOfOtherLock,
  mesosLogReplicaZnodePaths,
} from '../../../clients/zookeeper/protected-paths.ts'
import type { BackedUpZnode } from '../../../clients/zookeeper/walk/read-znodes.ts'
import { type Acl, OPEN_ACL } from '../../../formats/zookeeper/acl.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { getParentKey } from '../../../formats/zookeeper/tree.ts'
import {
  getParentZnodePath,
  isAtOrBelow,
  isAtOrBelowAny,
  listAncestors,
  pathToByteString,
} from '../../../formats/zookeeper/znode-path.ts'
import type { ZnodeEdits } from '../../../plan/actions/restore.ts'
import { toEditedCounters, toEditedZnodeData } from '../applications/edits.ts'
import { type DesiredData, DesiredDataStore } from './desired-data.ts'

export interface DesiredZnode {
  readonly path: ByteString
  readonly data: DesiredData
  readonly acl: readonly Acl[]
  readonly kind: 'persistent' | 'container' | 'ttl'
  readonly ttlMs?: bigint | undefined
  /** The number of children ever created, which is also the next sequential child's number. */
  readonly createdCount: number
  /** A live znode with the same `toAclOrigin` has this ACL. */
  readonly aclOrigin?: string | undefined
  /** Set if an application needs this data, so that a merge writes it too. */
  readonly isEdited?: true
  /** Set if an application needs this counter, so that it is never skipped. */
  readonly isCounterNeeded?: true
  /** Set if it is wanted only for the znodes below it. If it exists, its data and its ACL stay. */
  readonly isOnlyParent?: true
}

export interface DesiredSubtree {
  /**
   * The path of the subtree's root in the live cluster. Like all paths in this type, it already has `--into` applied.
   */
  readonly root: ByteString
  /** The chroot that the paths are relative to. */
  readonly chroot?: string
  readonly znodes: ReadonlyMap<ByteString, DesiredZnode>
  /** The ancestors of `root`, starting below the root. Missing ones are created. */
  readonly ancestors: readonly DesiredZnode[]
  /** Paths that are ephemeral in the backup. They are never created, and never removed if they exist. */
  readonly ephemerals: ReadonlySet<ByteString>
  /** Znodes that stay as they are, with all below them. */
  readonly keptPaths?: ReadonlySet<ByteString>
  /** Set if the servers have no TTLs: the TTL znodes that are left out, and those that must be persistent parents. */
  readonly withoutTtl?: { readonly leftOut: ReadonlySet<ByteString>; readonly madePersistent: readonly ByteString[] }
  /** The number of membership znodes of Mesos' replicated logs, which are never restored. */
  readonly members: number
}

/** Collects the znodes at and below `sourceRoot`, and rebases their paths onto `targetRoot`. */
export class DesiredSubtreeBuilder {
  readonly #from: ByteString
  readonly #targetRoot: ByteString
  readonly #chroot: string
  readonly #backupChroot: string
  readonly #znodes = new Map<ByteString, DesiredZnode>()
  readonly #ancestorByPath = new Map<ByteString, DesiredZnode>()
  readonly #ephemeralPaths = new Set<ByteString>()
  readonly #otherLocks = new Set<ByteString>()
  readonly #dataStore = new DesiredDataStore()
  #mesosLogMemberCount = 0

  constructor(sourceRoot: ByteString, targetRoot: ByteString, targetChroot = '', backupChroot = targetChroot) {
    this.#backupChroot = backupChroot
    this.#chroot = targetChroot
    this.#from = sourceRoot
    this.#targetRoot = targetRoot
  }

  /** True if the path is in the subtree or an ancestor of it. Other paths need not be read. */
  wants(path: ByteString): boolean {
    return isAtOrBelow(path, this.#from) || isAtOrBelow(this.#from, path)
  }

  /** Adds a znode. Its data buffer is kept without copying, so pass a copy if it is a view. */
  add(
    { path, data, acl, lifetime, ttlMs, createdCount: childrenEverMade, aclOrigin }: BackedUpZnode,
    isOnlyParent = false,
  ): void {
    const znodeKind = lifetime === 'ephemeral' ? 'persistent' : lifetime
    if (!isAtOrBelow(path, this.#from)) {
      if (this.#from === this.#targetRoot && path !== '/' && lifetime !== 'ephemeral')
        this.#ancestorByPath.set(path, { path, data, acl, kind: znodeKind, ttlMs, createdCount: 0 })
      return
    }
    if (mesosLogReplicaZnodePaths.some(replicasPath => path !== replicasPath && isAtOrBelow(path, replicasPath))) {
      this.#mesosLogMemberCount++
      return
    }
    const target = rebasePath(path, this.#from, this.#targetRoot)
    if (!isRestorablePath(path, this.#backupChroot) || !isRestorablePath(target, this.#chroot)) return
    // In a copy of `/`, quotas would lack their parents, which are the server's own.
    if (this.#from === '/' && belongsToQuota(path, this.#backupChroot) && !belongsToQuota(target, this.#chroot)) return
    if (isTokenOfOtherLock(path, data)) this.#otherLocks.add(getParentZnodePath(target))
    if (lifetime === 'ephemeral') {
      this.#ephemeralPaths.add(target)
      return
    }
    this.#znodes.set(target, {
      path: target,
      data: this.#dataStore.keep(data),
      acl,
      kind: znodeKind,
      ttlMs,
      createdCount: childrenEverMade,
      ...(isOnlyParent && { isOnlyParent }),
      // One transaction can create several znodes, with different ACLs.
      aclOrigin: target === path && this.#chroot === this.#backupChroot ? aclOrigin : undefined,
    })
  }

  /** Frees the data of the result. */
  close(): void {
    this.#dataStore.close()
  }

  result(): DesiredSubtree {
    // An old claim would lock the other cluster file out, and an old token would let a stale run write.
    if (this.#otherLocks.size > 0)
      for (const path of this.#znodes.keys()) if (isAtOrBelowAny(path, this.#otherLocks)) this.#znodes.delete(path)
    return {
      root: this.#targetRoot,
      chroot: this.#chroot,
      znodes: this.#znodes,
      ancestors: listAncestors(this.#targetRoot).map(path => this.#ancestorByPath.get(path) ?? emptyZnode(path)),
      ephemerals: this.#ephemeralPaths,
      members: this.#mesosLogMemberCount,
    }
  }
}

const emptyZnode = (path: ByteString): DesiredZnode => ({
  path,
  data: Buffer.alloc(0),
  acl: OPEN_ACL,
  kind: 'persistent',
  createdCount: 0,
})

export function rebasePath(path: ByteString, oldRoot: ByteString, newRoot: ByteString): ByteString {
  const pathBelowRoot = oldRoot === '/' ? (path === '/' ? '' : path) : path.slice(oldRoot.length)
  return newRoot === '/' ? pathBelowRoot || '/' : `${newRoot}${pathBelowRoot}`
}

export function editDesiredSubtree(subtree: DesiredSubtree, znodeEdits: ZnodeEdits | undefined): DesiredSubtree {
  if (!znodeEdits) return subtree
  const keptPaths = new Set(znodeEdits.keep.map(pathToByteString))
  const droppedPaths = new Set([...keptPaths, ...znodeEdits.leaveOut.map(pathToByteString)])
  const znodeByPath = new Map([...subtree.znodes].filter(([path]) => !isAtOrBelowAny(path, droppedPaths)))
  /** A znode that the backup lacks gets the ACL of its parent. */
  function getOrAdd(path: ByteString): DesiredZnode {
    const existingZnode = znodeByPath.get(path)
    if (existingZnode) return existingZnode
    const inheritedAcl = path === subtree.root ? OPEN_ACL : getOrAdd(getParentKey(path) || '/').acl
    const newZnode = { path, data: null, acl: inheritedAcl, kind: 'persistent', createdCount: 0 } as const
    znodeByPath.set(path, newZnode)
    return newZnode
  }
  for (const [path, editedData] of toEditedZnodeData(znodeEdits))
    if (isAtOrBelow(path, subtree.root)) znodeByPath.set(path, { ...getOrAdd(path), data: editedData, isEdited: true })
  for (const [path, counter] of toEditedCounters(znodeEdits)) {
    const znode = isAtOrBelow(path, subtree.root) && getOrAdd(path)
    if (znode)
      znodeByPath.set(path, { ...znode, createdCount: Math.max(counter, znode.createdCount), isCounterNeeded: true })
  }
  return { ...subtree, znodes: znodeByPath, keptPaths }
}
