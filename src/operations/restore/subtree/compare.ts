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

  see({ path, data, acl, stat }: WalkedZnode): void {
    if (!this.wants(path)) return
    this.#liveZnodeCount++
    const ephemeralOwner = readEphemeralOwner(stat)
    if (ephemeralOwner !== 0n) this.#sessionByPath.set(path, ephemeralOwner)
    const wanted = this.#subtree.znodes.get(path)
    const liveState = { version: readDataVersion(stat), bytesBefore: data?.length ?? 0 }
    if (isTokenOfOtherLock(path, data)) this.#otherLockPaths.add(getParentZnodePath(path))
    if (!wanted) {
      // A quota is the server's setting, so only a mirror that names it deletes it.
      if (this.#subtree.root === '/' && belongsToQuota(path, this.#subtree.chroot)) return
      if (this.#subtree.withoutTtl?.leftOut.has(path)) this.#existingLeases.push(path)
      else if (!this.#subtree.ephemerals.has(path))
        this.#extraZnodes.push({
          path,
          ...liveState,
          czxid: readCzxid(stat),
          mzxid: readMzxid(stat),
          isEphemeral: ephemeralOwner !== 0n,
        })
      return
    }
    this.#liveCreatedCountByPath.set(path, readCreatedChildCount(stat))
    if (ephemeralOwner !== 0n) {
      this.#blockingEphemerals.push(path)
      return
    }
    const hasSameData =
      isQuotaStatsPath(path, this.#subtree.chroot) || isSameZnodeData(data, readDesiredData(wanted.data))
    const hasSameAcl = isSameAcl(acl, wanted.acl)
    const hasTemporaryAcl = !hasSameAcl && isAclOfUnfinishedRestore(acl)
    if (hasSameAcl && hasAclOrigin(wanted, stat)) this.#confirmedAcls.add(JSON.stringify(wanted.acl))

    const keepsLiveZnode = this.#rule.mode === 'merge' || wanted.isOnlyParent
    if (hasTemporaryAcl) this.#acls.push({ path, acl: wanted.acl, version: readAclVersion(stat) })
    else if (!hasSameAcl && !keepsLiveZnode) {
      if (!hasMaskedAclPasswordDigest(acl)) this.#acls.push({ path, acl: wanted.acl, version: readAclVersion(stat) })
      else if (!hasAclOrigin(wanted, stat)) this.#maskedAclPaths.push(path)
    }
    if (!hasSameAcl && !hasTemporaryAcl && !keepsLiveZnode && readAclVersion(stat) > 0) this.#replacesChangedAcl = true

    if (!hasSameData && (!keepsLiveZnode || wanted.isEdited)) {
      this.#sets.push({ znode: wanted, ...liveState })
      this.#newestOverwrittenZxid = maxZxid(this.#newestOverwrittenZxid, readMzxid(stat))
    }

    const staysDifferent = (!hasSameData && !wanted.isEdited) || (!hasSameAcl && !hasTemporaryAcl)
    if (staysDifferent && keepsLiveZnode && !wanted.isOnlyParent) this.#differingPaths.push(path)
  }

  /** Returns the diff. `unreadablePaths` lists the paths that the walk could not read. */
  result(unreadablePaths: readonly ByteString[], allAncestors: readonly AncestorZnodeState[]): SubtreeDiff {
    const unreadablePathSet = new Set(unreadablePaths)
    const blockedRoots = new Set([...unreadablePathSet, ...this.#blockingEphemerals])
    const missingZnodes = [...this.#subtree.znodes.values()]
      .filter(({ path }) => !this.#liveCreatedCountByPath.has(path) && !isUnder(blockedRoots, path, this.#subtree.root))
      .sort((a, b) => (a.path < b.path ? -1 : 1))
    const newZnodes = [...allAncestors.filter(({ is }) => is === 'missing').map(({ znode }) => znode), ...missingZnodes]
    const made = new Map<ByteString, number>()
    for (const { path } of newZnodes) made.set(getParentZnodePath(path), (made.get(getParentZnodePath(path)) ?? 0) + 1)
    const counterGaps: CounterGap[] = []
    for (const { path, createdCount: childrenEverMade } of this.#subtree.znodes.values()) {
      if (isUnder(blockedRoots, path, this.#subtree.root)) continue
      const counterGapSize = childrenEverMade - (this.#liveCreatedCountByPath.get(path) ?? 0) - (made.get(path) ?? 0)
      if (Number.isSafeInteger(counterGapSize) && counterGapSize > 0) counterGaps.push({ path, size: counterGapSize })
    }
    const { counters, skippedCounters } = planCounters(counterGaps, this.#subtree, this.#rule.skipCountersAbove)
    const counterPaths = new Set(counters.map(({ path }) => path))
    const znodeCreations = newZnodes.map(znode => ({
      znode,
      needsTemporaryAcl: (made.has(znode.path) || counterPaths.has(znode.path)) && !canAnyoneChangeChildren(znode.acl),
    }))
    const lateAcls = znodeCreations.filter(({ needsTemporaryAcl }) => needsTemporaryAcl)
    const waiting = allAncestors.flatMap(({ znode: { path, acl }, is: state }) =>
      typeof state === 'object' ? [{ path, acl, version: state.temporaryAclVersion }] : [],
    )
    const acls = [...this.#acls, ...waiting, ...lateAcls.map(({ znode: { path, acl } }) => ({ path, acl, version: 0 }))]
    acls.sort((a, b) => (a.path < b.path ? 1 : -1))
    return {
      creates: znodeCreations,
      sets: this.#sets,
      acls,
      counters,
      skippedCounters,
      ...this.#removals(),
      replacesChangedAcl: this.#replacesChangedAcl,
      blockingEphemerals: this.#blockingEphemerals,
      unreadable: [...this.#maskedAclPaths, ...this.#selectConcerned([...unreadablePathSet])],
      liveTree: { znodeCount: this.#liveZnodeCount, sessionByEphemeralPath: this.#sessionByPath },
    }
  }

  /** Leaves out the live znodes that this mode would keep, with all below them, whatever they hold. */
  #selectConcerned(paths: readonly ByteString[]): readonly ByteString[] {
    const { mode } = this.#rule
    if (mode === 'mirror' || paths.length === 0) return paths
    const { znodes } = this.#subtree
    const parents = new Set(znodes.keys().map(getParentZnodePath))
    return paths.filter(path => {
      const wanted = znodes.get(path)
      return wanted && (mode === 'overwrite' || wanted.isEdited || wanted.createdCount > 0 || parents.has(path))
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
    const wasCreatedAfterPlan = ({ czxid, isEphemeral }: ExtraZnode) => !isEphemeral && czxid > this.#rule.removesUpTo
    const keptPaths = new Set<ByteString>()
    const keepWithParents = (kept: ByteString) => {
      for (let path = kept; path !== '/' && !keptPaths.has(path); path = getParentZnodePath(path)) keptPaths.add(path)
    }
    for (const znode of liveOnlyZnodes) if (znode.isEphemeral || wasCreatedAfterPlan(znode)) keepWithParents(znode.path)
    for (const path of [...this.#otherLockPaths, ...this.#existingLeases]) keepWithParents(path)
    // Ephemeral znodes of the backup stay if they exist, and so do their parents.
    for (const ephemPath of this.#subtree.ephemerals) if (this.#sessionByPath.has(ephemPath)) keepWithParents(ephemPath)
    const znodesToRemove = liveOnlyZnodes.filter(({ path }) => !keptPaths.has(path)).reverse()
    return {
      removes: znodesToRemove.map(({ path, version, bytesBefore }) => ({ path, version, bytesBefore })),
      newestRemovedCzxid: znodesToRemove.map(({ czxid }) => czxid).reduce(maxZxid, 0n),
      newestReplacedZxid: znodesToRemove.map(({ mzxid }) => mzxid).reduce(maxZxid, this.#newestOverwrittenZxid),
      kept: {
        differing,
        extraCount: liveOnlyZnodes.length - znodesToRemove.length,
        later: liveOnlyZnodes.filter(wasCreatedAfterPlan).map(({ path }) => path),
        ephemeralCount: liveOnlyZnodes.filter(({ isEphemeral }) => isEphemeral).length,
      },
    }
  }
}

const hasAclOrigin = ({ aclOrigin }: DesiredZnode, stat: Buffer): boolean =>
  aclOrigin !== undefined && aclOrigin === toAclOrigin(readCzxid(stat), readCtime(stat), readAclVersion(stat))

function isUnder(rootPaths: ReadonlySet<ByteString>, path: ByteString, topPath: ByteString): boolean {
  if (rootPaths.size === 0) return false
  for (let ancestorPath = path; ; ancestorPath = getParentZnodePath(ancestorPath)) {
    if (rootPaths.has(ancestorPath)) return true
    if (ancestorPath === topPath || ancestorPath === '/') return false
  }
}
