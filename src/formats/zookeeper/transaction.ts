// Decodes the transactions in ZooKeeper's logs, of 3.4 to 3.9.
// Sources: apache/zookeeper zookeeper.jute, SerializeUtils.deserializeTxn.

import type { Acl } from './acl.ts'
import type { ByteSpan } from './byte-range.ts'
import { DamagedFileError } from './damage.ts'
import { JuteReader } from './jute.ts'

export type ZnodeLifetime =
  { readonly kind: 'persistent' | 'ephemeral' | 'container' } | { readonly kind: 'ttl'; readonly ttlMs: bigint }

/** The change that a transaction makes. Paths and data are views, and versions are those after the change. */
export type TxnBody =
  | {
      readonly kind: 'create'
      readonly path: ByteSpan
      readonly data: ByteSpan | null
      readonly acl: readonly Acl[] | null
      readonly lifetime: ZnodeLifetime
      /** The parent's cversion after the change. -1 means one more than before. */
      readonly parentCVersion: number
      /** Set if it was logged as `create2`, which returns a stat. */
      readonly isCreate2?: true
    }
  | { readonly kind: 'delete'; readonly path: ByteSpan }
  | { readonly kind: 'setData'; readonly path: ByteSpan; readonly data: ByteSpan | null; readonly version: number }
  | { readonly kind: 'setAcl'; readonly path: ByteSpan; readonly acl: readonly Acl[] | null; readonly version: number }
  | { readonly kind: 'createSession'; readonly timeoutMs: number }
  /** `paths`: the ephemerals that it deletes; null if the server did not list them (3.4, 3.5). */
  | { readonly kind: 'closeSession'; readonly paths: readonly ByteSpan[] | null }
  | { readonly kind: 'multi'; readonly subChanges: readonly TxnBody[] }
  /** A version check, or a failed request, which has a zxid too. */
  | { readonly kind: 'check' | 'error' }

export interface Transaction {
  readonly session: bigint
  readonly cxid: number
  readonly zxid: bigint
  /** The time in ms, by the leader's clock. */
  readonly time: number
  readonly change: TxnBody
  /** Since 3.6, the digest of the whole tree after this transaction. */
  readonly digest: { readonly version: number; readonly tree: bigint } | null
  /** True if only ZooKeeper 3.5 or later can have written this record. */
  readonly isZk35Plus: boolean
}

const TYPE = {
  error: -1,
  createSession: -10,
  closeSession: -11,
  create: 1,
  delete: 2,
  setData: 5,
  setAcl: 7,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  createContainer: 19,
  deleteContainer: 20,
  createTtl: 21,
} as const

const DIGEST_BYTES = 12
const TYPES_SINCE_35: ReadonlySet<number> = new Set([15, 16, 19, 20, 21])

/** Decodes one transaction. `bufferOrigin` is the file offset of `logBytes[0]`. @throws DamagedFileError */
export function decodeTransaction(logBytes: Buffer, bodyStart: number, end: number, bufferOrigin: number): Transaction {
  const reader = new JuteReader(logBytes, bodyStart, end, bufferOrigin)
  const sessionId = reader.unsignedLong()
  const cxid = reader.int()
  const zxid = reader.unsignedLong()
  const timeMs = reader.time()
  const typeCodeOffset = reader.offset
  const txnTypeCode = reader.int()
  const txnBody = txnTypeCode === TYPE.closeSession ? closeSession(reader) : body(reader, txnTypeCode, typeCodeOffset)
  const treeDigest = reader.left === DIGEST_BYTES ? { version: reader.int(), tree: reader.unsignedLong() } : null
  if (reader.left > 0)
    throw new DamagedFileError(reader.offset, `the end of a record of type ${txnTypeCode}`, `${reader.left} more bytes`)
  const isZk35Plus = treeDigest !== null || TYPES_SINCE_35.has(txnTypeCode)
  return { session: sessionId, cxid, zxid, time: timeMs, change: txnBody, digest: treeDigest, isZk35Plus }
}

function body(reader: JuteReader, txnTypeCode: number, typeCodeOffset: number): TxnBody {
  switch (txnTypeCode) {
    case TYPE.create:
      return create(reader)
    case TYPE.create2:
      return { ...create(reader), isCreate2: true }
    case TYPE.createContainer:
      return {
        kind: 'create',
        path: reader.text(),
        data: reader.span(),
        acl: reader.acls(),
        lifetime: { kind: 'container' },
        parentCVersion: reader.int(),
      }
    case TYPE.createTtl: {
      const path = reader.text()
      const data = reader.span()
      const acl = reader.acls()
      const parentCVersion = reader.int()
      return { kind: 'create', path, data, acl, lifetime: { kind: 'ttl', ttlMs: reader.long() }, parentCVersion }
    }
    case TYPE.delete:
    case TYPE.deleteContainer:
      return { kind: 'delete', path: reader.text() }
    case TYPE.setData:
    case TYPE.reconfig:
      return { kind: 'setData', path: reader.text(), data: reader.span(), version: reader.int() }
    case TYPE.setAcl:
      return { kind: 'setAcl', path: reader.text(), acl: reader.acls(), version: reader.int() }
    case TYPE.createSession:
      return { kind: 'createSession', timeoutMs: reader.int() }
    case TYPE.multi:
      return { kind: 'multi', subChanges: reader.vector(() => part(reader)) ?? [] }
    case TYPE.check:
      reader.text()
      reader.int()
      return { kind: 'check' }
    case TYPE.error:
      reader.int()
      return { kind: 'error' }
    default:
      throw new DamagedFileError(typeCodeOffset, 'a known type of transaction', String(txnTypeCode))
  }
}

/**
 * One change of a multi: a type, and a buffer with the body. If the multi failed, the leader may
 * set the types to -1 and leave the bodies as they were.
 */
function part(multiReader: JuteReader): TxnBody {
  const typeCodeOffset = multiReader.offset
  const txnTypeCode = multiReader.int()
  const reader = multiReader.within()
  if (txnTypeCode === TYPE.error) return { kind: 'error' }
  const subChange = body(reader, txnTypeCode, typeCodeOffset)
  if (reader.left > 0)
    throw new DamagedFileError(reader.offset, `the end of a change of type ${txnTypeCode}`, `${reader.left} more bytes`)
  return subChange
}

function create(reader: JuteReader): Extract<TxnBody, { kind: 'create' }> {
  const znodePath = reader.text()
  const znodeData = reader.span()
  const acl = reader.acls()
  const lifetime: ZnodeLifetime = { kind: reader.boolean() ? 'ephemeral' : 'persistent' }
  // Before 3.3.4 the parent's cversion was not written (CreateTxnV0).
  const parentCVersion = reader.left === 0 || reader.left === DIGEST_BYTES ? -1 : reader.int()
  return { kind: 'create', path: znodePath, data: znodeData, acl, lifetime, parentCVersion }
}

/**
 * Decodes a closeSession transaction. 3.6 lists the deleted paths unless configured otherwise, and 3.4 does not; only
 * the record's length shows which it is.
 */
function closeSession(reader: JuteReader): TxnBody {
  const bodyStartOffset = reader.pos
  if (reader.left > 0) {
    try {
      const ephemeralPaths = reader.vector(() => reader.text())
      if (
        (reader.left === 0 || reader.left === DIGEST_BYTES) &&
        (ephemeralPaths ?? []).every(path => path.bytes[path.start] === 0x2f && path.length > 0)
      ) {
        return { kind: 'closeSession', paths: ephemeralPaths }
      }
    } catch (error) {
      if (!(error instanceof DamagedFileError)) throw error
    }
    reader.pos = bodyStartOffset
  }
  return { kind: 'closeSession', paths: null }
}
