// Compares a subtree of a backup with ZooKeeper, and lists the changes to make.

import {
  readAclVersion,
  readCreatedChildCount,
  readCtime,
  readCzxid,
  readDataVersion,
  readEphemeralOwner,
  readMzxid,
} from '../../../clients/zookeeper/batch/stat.ts'
import {
  belongsToQuota,
  isQuotaStatsPath,
  isRestorablePath,
  isTokenOfOtherLock,
} from '../../../clients/zookeeper/protected-paths.ts'
import {
  canAnyoneChangeChildren,
  hasMaskedAclPasswordDigest,
  isAclOfUnfinishedRestore,
  isSameAcl,
} from '../../../clients/zookeeper/temporary-acl.ts'
import { toAclOrigin } from '../../../clients/zookeeper/walk/read-znodes.ts'
import type { WalkedZnode } from '../../../clients/zookeeper/walk/walk.ts'
import type { Acl } from '../../../formats/zookeeper/acl.ts'
import { maxZxid } from '../../../formats/zookeeper/choose-files.ts'
import { isSameZnodeData } from '../../../formats/zookeeper/diff-states.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { getParentZnodePath, isAtOrBelowAny } from '../../../formats/zookeeper/znode-path.ts'
import type { RestoreMode } from '../../../plan/types.ts'
import { type CounterGap, type PlannedCounters, planCounters } from './counters.ts'
import { readDesiredData } from './desired-data.ts'
import type { DesiredSubtree, DesiredZnode } from './desired-subtree.ts'

export interface SubtreeRestoreModeAndCutoff {
  /** The restore mode. `merge` only creates znodes; `overwrite` also updates them; `mirror` also removes them. */
  readonly mode: RestoreMode
  /** The last zxid before the plan was made. `mirror` only removes znodes that were created up to it. */
  readonly removesUpTo: bigint
  /** Sequence counters that are more steps than this behind are left as they are. */
  readonly skipCountersAbove?: number | undefined
}

export interface SubtreeDiff extends PlannedCounters {
  /** Znodes to create, parents first. With `needsTemporaryAcl`, the real ACL would lock us out, so it is set later. */
  readonly creates: readonly { readonly znode: DesiredZnode; readonly needsTemporaryAcl: boolean }[]
  readonly sets: readonly { readonly znode: DesiredZnode; readonly version: number; readonly bytesBefore: number }[]
  /** ACLs to set, children first. */
  readonly acls: readonly { readonly path: ByteString; readonly acl: readonly Acl[]; readonly version: number }[]
  /** Znodes to remove, children first. */
  readonly removes: readonly { readonly path: ByteString; readonly version: number; readonly bytesBefore: number }[]
  /** The zxid that created the newest of `removes`. */
  readonly newestRemovedCzxid: bigint
  /** The zxid of the newest write among those that `sets` and `removes` undo, or -1. */
  readonly newestReplacedZxid: bigint
  /** True if one of `acls` replaces an ACL that somebody has set after the znode's creation. That has no zxid. */
  readonly replacesChangedAcl: boolean
  /** Znodes that differ from the backup, but are left as they are. */
  readonly kept: {
    /** With `merge`: the znodes whose data or ACL differ. */
    readonly differing: readonly ByteString[]
    /** The number of znodes that are not in the backup. */
    readonly extraCount: number
    /** With `mirror`: znodes created after the plan was made. */
    readonly later: readonly ByteString[]
    /** With `mirror`: the number of clients' ephemeral znodes. */
    readonly ephemeralCount: number
  }
  /** Ephemeral znodes at paths that the backup needs. Their clients must stop first. */
  readonly blockingEphemerals: readonly ByteString[]
  /** Znodes that the restore might have to change, or change below, but that our credentials can't read. */
  readonly unreadable: readonly ByteString[]
  readonly liveTree: { readonly znodeCount: number; readonly sessionByEphemeralPath: ReadonlyMap<ByteString, bigint> }
}

export const isSubtreeDiffEmpty = ({ creates, sets, acls, counters, removes }: SubtreeDiff): boolean =>
  creates.length + sets.length + acls.length + counters.length + removes.length === 0

/** An entry in any of the lists of a subtree diff. */
export type SubtreeDiffEntry = { readonly path: ByteString } | { readonly znode: DesiredZnode }
export const getDiffEntryPath = (diffEntry: SubtreeDiffEntry): ByteString =>
  'znode' in diffEntry ? diffEntry.znode.path : diffEntry.path

/** The state of an ancestor of the subtree. It has a `temporaryAclVersion` if a restore gave it a temporary ACL. */
export interface AncestorZnodeState {
  readonly znode: DesiredZnode
  readonly is: 'missing' | 'there' | { readonly temporaryAclVersion: number }
}

interface ExtraZnode {
  readonly path: ByteString
  readonly version: number
  readonly bytesBefore: number
  readonly czxid: bigint
  readonly mzxid: bigint
  readonly isEphemeral: boolean
}

export class SubtreeComparer {
  readonly #subtree: DesiredSubtree
  readonly #rule: SubtreeRestoreModeAndCutoff
  readonly #liveCreatedCountByPath = new Map<ByteString, number>()
  readonly #sets: { znode: DesiredZnode; version: number; bytesBefore: number }[] = []
  readonly #acls: { path: ByteString; acl: readonly Acl[]; version: number }[] = []
  readonly #extraZnodes: ExtraZnode[] = []
  readonly #sessionByPath = new Map<ByteString, bigint>()
  readonly #blockingEphemerals: ByteString[] = []
  readonly #maskedAclPaths: ByteString[] = []
  readonly #otherLockPaths = new Set<ByteString>()
  readonly #confirmedAcls = new Set<string>()
  readonly #differingPaths: ByteString[] = []
  /** Live znodes that have a TTL in the backup, which these servers can't give them. A mirror leaves them. */
  readonly #existingLeases: ByteString[] = []
  #liveZnodeCount = 0
  #newestOverwrittenZxid = -1n
  #replacesChangedAcl = false

  constructor(desiredSubtree: DesiredSubtree, modeAndCutoff: SubtreeRestoreModeAndCutoff) {
    this.#subtree = desiredSubtree
    this.#rule = modeAndCutoff
  }

  /** True if the walk over the live tree should read this znode, because it can be restored. */
  wants(path: ByteString): boolean {
    const { chroot, keptPaths } = this.#subtree
    return isRestorablePath(path, chroot) && !(keptPaths && isAtOrBelowAny(path, keptPaths))
  }

  /**
   * Returns the live znode's ACL if it need not be read: the znode still has the one that it was created with. Each
   * distinct ACL is read at least once, since a server may mask it, or somebody may have edited its snapshot.
   */
  findAcl(path: ByteString, stat: Buffer): readonly Acl[] | undefined {
    const wanted = this.#subtree.znodes.get(path)
    if (!wanted) return []
    return hasAclOrigin(wanted, stat) && this.#confirmedAcls.has(JSON.stringify(wanted.acl)) ? wanted.acl : undefined
  }

  /** Compares one live znode with the backup. */
  see(live: WalkedZnode): void {
    const { path, data, stat } = live
    if (!this.wants(path)) return

    this.#liveZnodeCount++
    const ephemeralOwner = readEphemeralOwner(stat)
    const isEphemeral = ephemeralOwner !== 0n
    if (isEphemeral) this.#sessionByPath.set(path, ephemeralOwner)
    if (isTokenOfOtherLock(path, data)) this.#otherLockPaths.add(getParentZnodePath(path))

    const wanted = this.#subtree.znodes.get(path)
    if (!wanted) {
      this.#seeExtraZnode(live, isEphemeral)
      return
    }

    this.#liveCreatedCountByPath.set(path, readCreatedChildCount(stat))
    if (isEphemeral) this.#blockingEphemerals.push(path)
    else this.#compareZnode(live, wanted)
  }

  /** Notes a live znode that the restore does not write, and that a mirror may therefore remove. */
  #seeExtraZnode({ path, data, stat }: WalkedZnode, isEphemeral: boolean): void {
    // A quota is the server's setting, so only a mirror that names it deletes it.
    if (this.#subtree.root === '/' && belongsToQuota(path, this.#subtree.chroot)) return
    if (this.#subtree.withoutTtl?.leftOut.has(path)) {
      this.#existingLeases.push(path)
      return
    }
    if (this.#subtree.ephemerals.has(path)) return

    this.#extraZnodes.push({
      path,
      version: readDataVersion(stat),
      bytesBefore: data?.length ?? 0,
      czxid: readCzxid(stat),
      mzxid: readMzxid(stat),
      isEphemeral,
    })
  }

  #compareZnode(live: WalkedZnode, wanted: DesiredZnode): void {
    const keepsLiveZnode = this.#rule.mode === 'merge' || wanted.isOnlyParent === true
    const keepsOtherData = this.#compareData(live, wanted, keepsLiveZnode)
    const keepsOtherAcl = this.#compareAcl(live, wanted, keepsLiveZnode)

    if (wanted.isOnlyParent) return
    if (keepsOtherData || keepsOtherAcl) this.#differingPaths.push(live.path)
  }

  /** Lists the write that the znode's data needs. Returns true if the data differs, and is kept on purpose. */
  #compareData({ path, data, stat }: WalkedZnode, wanted: DesiredZnode, keepsLiveZnode: boolean): boolean {
    // The server keeps a quota's statistics up to date by itself.
    if (isQuotaStatsPath(path, this.#subtree.chroot)) return false
    if (isSameZnodeData(data, readDesiredData(wanted.data))) return false

    const mayOverwrite = !keepsLiveZnode || wanted.isEdited
    if (!mayOverwrite) return true

    this.#sets.push({ znode: wanted, version: readDataVersion(stat), bytesBefore: data?.length ?? 0 })
    this.#newestOverwrittenZxid = maxZxid(this.#newestOverwrittenZxid, readMzxid(stat))
    return false
  }

  /** Lists the write that the znode's ACL needs. Returns true if the ACL differs, and is kept on purpose. */
  #compareAcl({ path, acl, stat }: WalkedZnode, wanted: DesiredZnode, keepsLiveZnode: boolean): boolean {
    if (isSameAcl(acl, wanted.acl)) {
      if (hasAclOrigin(wanted, stat)) this.#confirmedAcls.add(JSON.stringify(wanted.acl))
      return false
    }

    // The temporary ACL of an interrupted restore is replaced in every mode.
    const version = readAclVersion(stat)
    if (isAclOfUnfinishedRestore(acl)) {
      this.#acls.push({ path, acl: wanted.acl, version })
      return false
    }
    if (keepsLiveZnode) return true

    if (version > 0) this.#replacesChangedAcl = true
    // A masked ACL can't be compared. Only its origin can show that it is still the backup's.
    if (!hasMaskedAclPasswordDigest(acl)) this.#acls.push({ path, acl: wanted.acl, version })
    else if (!hasAclOrigin(wanted, stat)) this.#maskedAclPaths.push(path)
    return false
  }

  /** Returns the diff. `unreadablePaths` lists the paths that the walk could not read. */
  result(unreadablePaths: readonly ByteString[], allAncestors: readonly AncestorZnodeState[]): SubtreeDiff {
    const unreadablePathSet = new Set(unreadablePaths)
    const blockedRoots = new Set([...unreadablePathSet, ...this.#blockingEphemerals])
    const newZnodes = this.#listNewZnodes(blockedRoots, allAncestors)

    const newChildCounts = countChildren(newZnodes)
    const counterGaps = this.#listCounterGaps(blockedRoots, newChildCounts)
    const { counters, skippedCounters } = planCounters(counterGaps, this.#subtree, this.#rule.skipCountersAbove)

    const counterPaths = new Set(counters.map(({ path }) => path))
    const znodeCreations = newZnodes.map(znode => {
      const getsChildren = newChildCounts.has(znode.path) || counterPaths.has(znode.path)
      return { znode, needsTemporaryAcl: getsChildren && !canAnyoneChangeChildren(znode.acl) }
    })

    return {
      creates: znodeCreations,
      sets: this.#sets,
      acls: this.#listAclChanges(znodeCreations, allAncestors),
      counters,
      skippedCounters,
      ...this.#removals(),
      replacesChangedAcl: this.#replacesChangedAcl,
      blockingEphemerals: this.#blockingEphemerals,
      unreadable: [...this.#maskedAclPaths, ...this.#selectConcerned([...unreadablePathSet])],
      liveTree: { znodeCount: this.#liveZnodeCount, sessionByEphemeralPath: this.#sessionByPath },
    }
  }

  /** Returns the znodes to create, parents first. */
  #listNewZnodes(blockedRoots: ReadonlySet<ByteString>, ancestors: readonly AncestorZnodeState[]): DesiredZnode[] {
    const missingAncestors = ancestors.filter(({ is }) => is === 'missing').map(({ znode }) => znode)
    const missingZnodes = [...this.#subtree.znodes.values()]
      .filter(({ path }) => !this.#liveCreatedCountByPath.has(path) && !isUnder(blockedRoots, path, this.#subtree.root))
      .sort((a, b) => (a.path < b.path ? -1 : 1))
    return [...missingAncestors, ...missingZnodes]
  }

  /** Returns the sequence counters that stay behind the backup's, although each new child raises its parent's by one. */
  #listCounterGaps(
    blockedRoots: ReadonlySet<ByteString>,
    newChildCounts: ReadonlyMap<ByteString, number>,
  ): CounterGap[] {
    const counterGaps: CounterGap[] = []
    for (const { path, createdCount } of this.#subtree.znodes.values()) {
      if (isUnder(blockedRoots, path, this.#subtree.root)) continue
      const size = createdCount - (this.#liveCreatedCountByPath.get(path) ?? 0) - (newChildCounts.get(path) ?? 0)
      if (Number.isSafeInteger(size) && size > 0) counterGaps.push({ path, size })
    }
    return counterGaps
  }

  /** Returns the ACLs that differ, and those that replace a temporary one, children first. */
  #listAclChanges(creations: SubtreeDiff['creates'], ancestors: readonly AncestorZnodeState[]): SubtreeDiff['acls'] {
    const acls = [...this.#acls]
    for (const { znode, is } of ancestors)
      if (typeof is === 'object') acls.push({ path: znode.path, acl: znode.acl, version: is.temporaryAclVersion })
    for (const { znode, needsTemporaryAcl } of creations)
      if (needsTemporaryAcl) acls.push({ path: znode.path, acl: znode.acl, version: 0 })
    return acls.sort((a, b) => (a.path < b.path ? 1 : -1))
  }

  /** Leaves out the live znodes that this mode would keep, with all below them, whatever they hold. */
  #selectConcerned(paths: readonly ByteString[]): readonly ByteString[] {
    const { mode } = this.#rule
    if (mode === 'mirror' || paths.length === 0) return paths

    const { znodes } = this.#subtree
    const parents = new Set(znodes.keys().map(getParentZnodePath))
    return paths.filter(path => {
      const wanted = znodes.get(path)
      if (!wanted) return false
      if (mode === 'overwrite' || wanted.isEdited) return true
      // A merge may still have to raise the znode's counter, or to create a child.
      return wanted.createdCount > 0 || parents.has(path)
    })
  }

  #removals(): Pick<SubtreeDiff, 'removes' | 'newestRemovedCzxid' | 'newestReplacedZxid' | 'kept'> {
    const differing = this.#differingPaths
    const liveOnlyZnodes = this.#extraZnodes.filter(({ path }) => !isAtOrBelowAny(path, this.#otherLockPaths))
    if (this.#rule.mode !== 'mirror')
      return {
        removes: [],
        newestRemovedCzxid: 0n,
        newestReplacedZxid: this.#newestOverwrittenZxid,
        kept: { differing, extraCount: liveOnlyZnodes.length, later: [], ephemeralCount: 0 },
      }

    const keptPaths = this.#findPathsThatMirrorKeeps(liveOnlyZnodes)
    const znodesToRemove = liveOnlyZnodes.filter(({ path }) => !keptPaths.has(path)).reverse()
    return {
      removes: znodesToRemove.map(({ path, version, bytesBefore }) => ({ path, version, bytesBefore })),
      newestRemovedCzxid: znodesToRemove.map(({ czxid }) => czxid).reduce(maxZxid, 0n),
      newestReplacedZxid: znodesToRemove.map(({ mzxid }) => mzxid).reduce(maxZxid, this.#newestOverwrittenZxid),
      kept: {
        differing,
        extraCount: liveOnlyZnodes.length - znodesToRemove.length,
        later: liveOnlyZnodes.filter(znode => this.#wasCreatedAfterPlan(znode)).map(({ path }) => path),
        ephemeralCount: liveOnlyZnodes.filter(({ isEphemeral }) => isEphemeral).length,
      },
    }
  }

  /** A znode with children can't be removed, so each kept znode keeps its parents. */
  #findPathsThatMirrorKeeps(liveOnlyZnodes: readonly ExtraZnode[]): ReadonlySet<ByteString> {
    const keptPaths = new Set<ByteString>()
    const keepWithParents = (kept: ByteString) => {
      for (let path = kept; path !== '/' && !keptPaths.has(path); path = getParentZnodePath(path)) keptPaths.add(path)
    }

    for (const znode of liveOnlyZnodes)
      if (znode.isEphemeral || this.#wasCreatedAfterPlan(znode)) keepWithParents(znode.path)
    for (const path of [...this.#otherLockPaths, ...this.#existingLeases]) keepWithParents(path)
    // Ephemeral znodes of the backup stay if they exist.
    for (const ephemPath of this.#subtree.ephemerals) if (this.#sessionByPath.has(ephemPath)) keepWithParents(ephemPath)
    return keptPaths
  }

  #wasCreatedAfterPlan({ czxid, isEphemeral }: ExtraZnode): boolean {
    return !isEphemeral && czxid > this.#rule.removesUpTo
  }
}

function countChildren(znodes: readonly DesiredZnode[]): ReadonlyMap<ByteString, number> {
  const countByParent = new Map<ByteString, number>()
  for (const { path } of znodes) {
    const parent = getParentZnodePath(path)
    countByParent.set(parent, (countByParent.get(parent) ?? 0) + 1)
  }
  return countByParent
}

/** Returns true if the live znode is the very one that was backed up, and nobody has set its ACL since. */
const hasAclOrigin = ({ aclOrigin }: DesiredZnode, stat: Buffer): boolean =>
  aclOrigin !== undefined && aclOrigin === toAclOrigin(readCzxid(stat), readCtime(stat), readAclVersion(stat))

function isUnder(rootPaths: ReadonlySet<ByteString>, path: ByteString, topPath: ByteString): boolean {
  if (rootPaths.size === 0) return false
  for (let ancestorPath = path; ; ancestorPath = getParentZnodePath(ancestorPath)) {
    if (rootPaths.has(ancestorPath)) return true
    if (ancestorPath === topPath || ancestorPath === '/') return false
  }
}
