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
  rules: ReplayRulesVersion,
  change: TxnBody = transaction.change,
): void {
  switch (change.kind) {
    case 'create':
      create(tree, transaction, change, rules)
      return
    case 'delete':
      removeAt(tree, change.path, transaction.zxid, rules)
      return
    case 'setData': {
      const handle = find(tree, change.path)
      if (handle === 0) return
      const { zxid: mzxid, time: mtime } = transaction
      tree.znodes.setData(handle, change.data, { mzxid, mtime, version: change.version })
      return
    }
    case 'setAcl': {
      const handle = find(tree, change.path)
      if (handle !== 0) tree.znodes.setAcl(handle, change.acl ?? OPEN_ACL, change.version)
      return
    }
    case 'createSession':
      tree.sessions.set(transaction.session, change.timeoutMs)
      return
    case 'closeSession': {
      for (const path of change.paths ?? []) removeAt(tree, path, transaction.zxid, rules)
      for (const key of [...(tree.ephemerals.get(transaction.session) ?? [])]) {
        const bytes = Buffer.from(key, 'latin1')
        removeAt(tree, new ByteSpan(bytes, 0, bytes.length), transaction.zxid, rules)
      }
      tree.sessions.delete(transaction.session)
      return
    }
    case 'multi':
      if (change.changes.some(part => part.kind === 'error')) return // If one part failed, the whole multi had no effect.
      for (const part of change.changes) applyTransaction(tree, transaction, rules, part)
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
  change: Create,
  rules: ReplayRulesVersion,
): void {
  const { path, data } = change
  const { znodes } = tree
  const parent = parentOf(tree, path)
  if (parent === 0 || path.length === 0 || isSlash(path)) return
  const existingHandle = znodes.find(path.bytes, path.start, path.end)
  const oldCversion = znodes.cversion(parent)
  const cversion = change.parentCVersion === -1 ? oldCversion + 1 : change.parentCVersion
  if (cversion > oldCversion || (rules === '3.4' && existingHandle === 0)) {
    znodes.setCversion(parent, cversion)
    znodes.setPzxid(parent, zxid)
  }
  const acl = change.acl ?? OPEN_ACL
  if (existingHandle !== 0) {
    if (!znodes.acl(existingHandle)) znodes.setAcl(existingHandle, acl, znodes.aversion(existingHandle))
    return
  }
  znodes.addChildren(parent, 1)
  const handle = znodes.add(path, data, acl)
  znodes.setCreated(handle, zxid, time, owner(change.lifetime, session))
  indexEphemeralOwner(tree, handle)
}

function removeAt(tree: ZnodeTree, path: ByteSpan, zxid: bigint, rules: ReplayRulesVersion): void {
  const { znodes } = tree
  const handle = path.length === 0 ? 0 : znodes.find(path.bytes, path.start, path.end)
  const parent = parentOf(tree, path)
  const isLater = parent !== 0 && zxid > znodes.pzxid(parent)
  if (parent !== 0 && (handle === 0 ? rules === '3.6' && isLater : rules === '3.4' || isLater)) {
    znodes.setPzxid(parent, zxid)
  }
  if (handle !== 0) removeZnode(tree, handle, parent)
}

function owner(lifetime: ZnodeLifetime, session: bigint): bigint {
  switch (lifetime.kind) {
    case 'persistent':
      return 0n
    case 'ephemeral':
      return session
    case 'container':
      return CONTAINER_OWNER
    case 'ttl':
      return encodeTtlOwner(lifetime.ttlMs)
  }
}

/** Finds a znode by its path. Clients call the root "/"; the tree keeps it under the empty path. */
const find = ({ znodes }: ZnodeTree, { bytes, start, end, length }: ByteSpan): ZnodeHandle =>
  znodes.find(bytes, start, length === 1 ? start : end)

const parentOf = ({ znodes }: ZnodeTree, { bytes, start, lastSlash }: ByteSpan): ZnodeHandle =>
  znodes.find(bytes, start, Math.max(lastSlash, start))

const isSlash = ({ length, lastSlash, start }: ByteSpan): boolean => length === 1 && lastSlash === start
