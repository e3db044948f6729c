// Applies transactions to a tree like ZooKeeper at its start.
// The snapshot may contain some of them already.
// Sources: apache/zookeeper DataTree.processTxn, FileTxnSnapLog.processTransaction.

import { OPEN_ACL } from './acl.ts'
import { ByteSpan } from './byte-range.ts'
import type { Transaction, TxnBody, ZnodeLifetime } from './transaction.ts'
import { CONTAINER_OWNER, encodeTtlOwner, indexEphemeralOwner, removeZnode, type ZnodeTree } from './tree.ts'
import type { ZnodeHandle } from './znode-table.ts'

/**
 * The ZooKeeper version whose rules are used to replay transactions. The two differ only in the pzxid and cversion of
 * parents that changed while the snapshot was written. 3.6 keeps the greater value, and 3.4 does not always
 * (ZOOKEEPER-3249, ZOOKEEPER-3642).
 */
export type ReplayRulesVersion = '3.4' | '3.6'

/** Applies a transaction to the tree. Its data is copied, so the transaction's buffer may be reused. */
export function applyTransaction(
  tree: ZnodeTree,
  transaction: Transaction,
  replayRules: ReplayRulesVersion,
  change: TxnBody = transaction.change,
): void {
  switch (change.kind) {
    case 'create':
      create(tree, transaction, change, replayRules)
      return
    case 'delete':
      removeAt(tree, change.path, transaction.zxid, replayRules)
      return
    case 'setData': {
      const znodeHandle = find(tree, change.path)
      if (znodeHandle === 0) return
      const { zxid: mzxid, time: mtime } = transaction
      tree.znodes.setData(znodeHandle, change.data, { mzxid, mtime, version: change.version })
      return
    }
    case 'setAcl': {
      const znodeHandle = find(tree, change.path)
      if (znodeHandle !== 0) tree.znodes.setAcl(znodeHandle, change.acl ?? OPEN_ACL, change.version)
      return
    }
    case 'createSession':
      tree.sessions.set(transaction.session, change.timeoutMs)
      return
    case 'closeSession': {
      for (const ephemeralPath of change.paths ?? []) removeAt(tree, ephemeralPath, transaction.zxid, replayRules)
      for (const ephemeralKey of [...(tree.ephemeralsBySession.get(transaction.session) ?? [])]) {
        const ephemeralPathBytes = Buffer.from(ephemeralKey, 'latin1')
        removeAt(tree, new ByteSpan(ephemeralPathBytes, 0, ephemeralPathBytes.length), transaction.zxid, replayRules)
      }
      tree.sessions.delete(transaction.session)
      return
    }
    case 'multi':
      if (change.subChanges.some(subChange => subChange.kind === 'error')) return // If one part failed, the whole multi had no effect.
      for (const subChange of change.subChanges) applyTransaction(tree, transaction, replayRules, subChange)
      return
    case 'check':
    case 'error':
      return
  }
}

type Create = Extract<TxnBody, { kind: 'create' }>

function create(
  tree: ZnodeTree,
  { zxid, time, session }: Transaction,
  createChange: Create,
  replayRules: ReplayRulesVersion,
): void {
  const { path, data } = createChange
  const { znodes } = tree
  const parentHandle = parentOf(tree, path)
  if (parentHandle === 0 || path.length === 0 || isSlash(path)) return
  const existingHandle = znodes.find(path.bytes, path.start, path.end)
  const oldParentCversion = znodes.cversion(parentHandle)
  const newParentCversion = createChange.parentCVersion === -1 ? oldParentCversion + 1 : createChange.parentCVersion
  if (newParentCversion > oldParentCversion || (replayRules === '3.4' && existingHandle === 0)) {
    znodes.setCversion(parentHandle, newParentCversion)
    znodes.setPzxid(parentHandle, zxid)
  }
  const acl = createChange.acl ?? OPEN_ACL
  if (existingHandle !== 0) {
    if (!znodes.acl(existingHandle)) znodes.setAcl(existingHandle, acl, znodes.aversion(existingHandle))
    return
  }
  znodes.addChildren(parentHandle, 1)
  const newZnodeHandle = znodes.add(path, data, acl)
  znodes.setCreated(newZnodeHandle, zxid, time, owner(createChange.lifetime, session))
  indexEphemeralOwner(tree, newZnodeHandle)
}

function removeAt(tree: ZnodeTree, path: ByteSpan, zxid: bigint, replayRules: ReplayRulesVersion): void {
  const { znodes } = tree
  const znodeHandle = path.length === 0 ? 0 : znodes.find(path.bytes, path.start, path.end)
  const parentHandle = parentOf(tree, path)
  const isNewer = parentHandle !== 0 && zxid > znodes.pzxid(parentHandle)
  if (parentHandle !== 0 && (znodeHandle === 0 ? replayRules === '3.6' && isNewer : replayRules === '3.4' || isNewer)) {
    znodes.setPzxid(parentHandle, zxid)
  }
  if (znodeHandle !== 0) removeZnode(tree, znodeHandle, parentHandle)
}

function owner(znodeLifetime: ZnodeLifetime, sessionId: bigint): bigint {
  switch (znodeLifetime.kind) {
    case 'persistent':
      return 0n
    case 'ephemeral':
      return sessionId
    case 'container':
      return CONTAINER_OWNER
    case 'ttl':
      return encodeTtlOwner(znodeLifetime.ttlMs)
  }
}

/** Finds a znode by its path. Clients call the root "/"; the tree keeps it under the empty path. */
const find = ({ znodes }: ZnodeTree, { bytes, start, end, length }: ByteSpan): ZnodeHandle =>
  znodes.find(bytes, start, length === 1 ? start : end)

const parentOf = ({ znodes }: ZnodeTree, { bytes, start, lastSlash }: ByteSpan): ZnodeHandle =>
  znodes.find(bytes, start, Math.max(lastSlash, start))

const isSlash = ({ length, lastSlash, start }: ByteSpan): boolean => length === 1 && lastSlash === start
