// The tree of znodes that a replay changes.

import { OPEN_ACL } from './acl.ts'
import { ByteSpan } from './byte-range.ts'
import { type ZnodeHandle, ZnodeTable } from './znode-table.ts'

export type { Znode } from './znode-table.ts'

/**
 * An in-memory tree. Keys are paths with one character per byte ('latin1'), which is lossless. The root's key is empty.
 */
export interface ZnodeTree {
  readonly znodes: ZnodeTable
  readonly sessions: Map<bigint, number>
  /** The paths of ephemeral znodes, by owning session. */
  readonly ephemeralsBySession: Map<bigint, Set<string>>
  /** The first path that was removed although it had children outside the tree. */
  orphanedPath: string | undefined
}

export const CONTAINER_OWNER = 0x8000_0000_0000_0000n
const TTL_MARK = 0xff0000n

export const createEmptyTree = (): ZnodeTree => ({
  znodes: new ZnodeTable(),
  sessions: new Map(),
  ephemeralsBySession: new Map(),
  orphanedPath: undefined,
})

/** The tree of a new server (DataTree's constructor). /zookeeper/config came with 3.5. */
export function createInitialZookeeperTree(zkVersion: '3.4' | '3.6'): ZnodeTree {
  const tree = createEmptyTree()
  const { znodes } = tree
  const add = (znodePath: string, childCount: number): ZnodeHandle => {
    const pathBytes = Buffer.from(znodePath)
    const handle = znodes.add(new ByteSpan(pathBytes, 0, pathBytes.length), new ByteSpan(pathBytes, 0, 0), OPEN_ACL)
    znodes.addChildren(handle, childCount)
    return handle
  }
  add('', 1)
  add('/zookeeper', zkVersion === '3.6' ? 2 : 1)
  add('/zookeeper/quota', 0)
  if (zkVersion === '3.6') znodes.setAcl(add('/zookeeper/config', 0), [{ perms: 1, scheme: 'world', id: 'anyone' }], -1)
  return tree
}

export function indexEphemeralOwner({ znodes, ephemeralsBySession }: ZnodeTree, znodeHandle: ZnodeHandle): void {
  const ownerSessionId = znodes.ephemeralOwner(znodeHandle)
  if (ownerSessionId === 0n) return
  const sessionEphemeralPaths = ephemeralsBySession.get(ownerSessionId)
  if (sessionEphemeralPaths) sessionEphemeralPaths.add(znodes.key(znodeHandle))
  else ephemeralsBySession.set(ownerSessionId, new Set([znodes.key(znodeHandle)]))
}

/**
 * Removes a znode. When replaying over a fuzzy snapshot it may have children, which belong to a later znode with the
 * same path. They are removed too, since the log creates them again.
 */
export function removeZnode(tree: ZnodeTree, znodeHandle: ZnodeHandle, parentHandle: ZnodeHandle): void {
  if (tree.znodes.children(znodeHandle) > 0) removeBelow(tree, znodeHandle)
  takeOut(tree, znodeHandle)
  if (parentHandle !== 0) tree.znodes.addChildren(parentHandle, -1)
}

function removeBelow(tree: ZnodeTree, parentHandle: ZnodeHandle): void {
  const { znodes } = tree
  const parentKey = znodes.key(parentHandle)
  const descendantPathPrefix = Buffer.from(`${parentKey}/`, 'latin1')
  let unseenChildCount = znodes.children(parentHandle)
  for (const candidateHandle of znodes.handles()) {
    const candidatePath = znodes.path(candidateHandle)
    if (!candidatePath.startsWith(descendantPathPrefix)) continue
    if (candidatePath.lastSlash === candidatePath.start + descendantPathPrefix.length - 1) unseenChildCount--
    takeOut(tree, candidateHandle)
  }
  if (unseenChildCount > 0) tree.orphanedPath ??= parentKey
}

function takeOut({ znodes, ephemeralsBySession }: ZnodeTree, znodeHandle: ZnodeHandle): void {
  const ownerSessionId = znodes.ephemeralOwner(znodeHandle)
  if (ownerSessionId !== 0n) {
    const sessionEphemeralPaths = ephemeralsBySession.get(ownerSessionId)
    sessionEphemeralPaths?.delete(znodes.key(znodeHandle))
    if (sessionEphemeralPaths?.size === 0) ephemeralsBySession.delete(ownerSessionId)
  }
  znodes.remove(znodeHandle)
}

export const getParentKey = (path: string): string => path.slice(0, Math.max(path.lastIndexOf('/'), 0))

/** Returns the owner as clients see it, without the marks of containers and TTL znodes (EphemeralType.java, 3.5.4). */
export function getClientVisibleOwner(ephemeralOwner: bigint, replayRules: '3.4' | '3.6'): bigint {
  if (replayRules === '3.4') return ephemeralOwner
  return ephemeralOwner === CONTAINER_OWNER || ephemeralOwner >> 40n === TTL_MARK ? 0n : ephemeralOwner
}

export const encodeTtlOwner = (ttlMs: bigint): bigint => (TTL_MARK << 40n) | BigInt.asUintN(40, ttlMs)
export const decodeTtlOwner = (ephemeralOwner: bigint): bigint => BigInt.asUintN(40, ephemeralOwner)
