// Decodes the transactions in ZooKeeper's logs, of 3.4 to 3.9.
// Sources: apache/zookeeper zookeeper.jute, SerializeUtils.deserializeTxn.

import type { Acl } from './acl.ts'
import type { ByteSpan } from './byte-range.ts'
import { DamagedFileError } from './damage.ts'
import { JuteReader } from './jute.ts'

export type ZnodeLifetime =
  | { readonly kind: 'persistent' | 'ephemeral' | 'container' }
  | { readonly kind: 'ttl'; readonly ttlMs: bigint }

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
  | { readonly kind: 'multi'; readonly changes: readonly TxnBody[] }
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
  readonly since35: boolean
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

/** Decodes one transaction. `origin` is the file offset of `bytes[0]`. @throws DamagedFileError */
export function decodeTransaction(bytes: Buffer, start: number, end: number, origin: number): Transaction {
  const jute = new JuteReader(bytes, start, end, origin)
  const session = jute.unsignedLong()
  const cxid = jute.int()
  const zxid = jute.unsignedLong()
  const time = jute.time()
  const typeAt = jute.offset
  const type = jute.int()
  const change = type === TYPE.closeSession ? closeSession(jute) : body(jute, type, typeAt)
  const digest = jute.left === DIGEST_BYTES ? { version: jute.int(), tree: jute.unsignedLong() } : null
  if (jute.left > 0)
    throw new DamagedFileError(jute.offset, `the end of a record of type ${type}`, `${jute.left} more bytes`)
  const since35 = digest !== null || TYPES_SINCE_35.has(type)
  return { session, cxid, zxid, time, change, digest, since35 }
}

function body(jute: JuteReader, type: number, typeAt: number): TxnBody {
  switch (type) {
    case TYPE.create:
      return create(jute)
    case TYPE.create2:
      return { ...create(jute), isCreate2: true }
    case TYPE.createContainer:
      return {
        kind: 'create',
        path: jute.text(),
        data: jute.span(),
        acl: jute.acls(),
        lifetime: { kind: 'container' },
        parentCVersion: jute.int(),
      }
    case TYPE.createTtl: {
      const path = jute.text()
      const data = jute.span()
      const acl = jute.acls()
      const parentCVersion = jute.int()
      return { kind: 'create', path, data, acl, lifetime: { kind: 'ttl', ttlMs: jute.long() }, parentCVersion }
    }
    case TYPE.delete:
    case TYPE.deleteContainer:
      return { kind: 'delete', path: jute.text() }
    case TYPE.setData:
    case TYPE.reconfig:
      return { kind: 'setData', path: jute.text(), data: jute.span(), version: jute.int() }
    case TYPE.setAcl:
      return { kind: 'setAcl', path: jute.text(), acl: jute.acls(), version: jute.int() }
    case TYPE.createSession:
      return { kind: 'createSession', timeoutMs: jute.int() }
    case TYPE.multi:
      return { kind: 'multi', changes: jute.vector(() => part(jute)) ?? [] }
    case TYPE.check:
      jute.text()
      jute.int()
      return { kind: 'check' }
    case TYPE.error:
      jute.int()
      return { kind: 'error' }
    default:
      throw new DamagedFileError(typeAt, 'a known type of transaction', String(type))
  }
}

/**
 * One change of a multi: a type, and a buffer with the body. If the multi failed, the leader may
 * set the types to -1 and leave the bodies as they were.
 */
function part(jute: JuteReader): TxnBody {
  const typeAt = jute.offset
  const type = jute.int()
  const reader = jute.within()
  if (type === TYPE.error) return { kind: 'error' }
  const change = body(reader, type, typeAt)
  if (reader.left > 0)
    throw new DamagedFileError(reader.offset, `the end of a change of type ${type}`, `${reader.left} more bytes`)
  return change
}

function create(jute: JuteReader): Extract<TxnBody, { kind: 'create' }> {
  const path = jute.text()
  const data = jute.span()
  const acl = jute.acls()
  const lifetime: ZnodeLifetime = { kind: jute.boolean() ? 'ephemeral' : 'persistent' }
  // Before 3.3.4 the parent's cversion was not written (CreateTxnV0).
  const parentCVersion = jute.left === 0 || jute.left === DIGEST_BYTES ? -1 : jute.int()
  return { kind: 'create', path, data, acl, lifetime, parentCVersion }
}

/**
 * Decodes a closeSession transaction. 3.6 lists the deleted paths unless configured otherwise, and 3.4 does not; only
 * the record's length shows which it is.
 */
function closeSession(jute: JuteReader): TxnBody {
  const start = jute.pos
  if (jute.left > 0) {
    try {
      const paths = jute.vector(() => jute.text())
      if (
        (jute.left === 0 || jute.left === DIGEST_BYTES) &&
        (paths ?? []).every(path => path.bytes[path.start] === 0x2f && path.length > 0)
      ) {
        return { kind: 'closeSession', paths }
      }
    } catch (error) {
      if (!(error instanceof DamagedFileError)) throw error
    }
    jute.pos = start
  }
  return { kind: 'closeSession', paths: null }
}
