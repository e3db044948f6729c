// Writes a snapshot that every server from 3.4 on can load.
// It has no digest, which 3.4 would take for damage.
// Sources: apache/zookeeper FileSnap.java, DataTree.serialize.

import { type Acl, OPEN_ACL } from './acl.ts'
import { AclIdTable } from './acl-ids.ts'
import { adler32 } from './adler32.ts'
import type { ByteString } from './jute.ts'
import { FILE_HEADER_BYTES, FORMAT_VERSION, SNAPSHOT_MAGIC } from './snapshot.ts'
import { PERSISTED_STAT_BYTES } from './snapshot-znode.ts'
import type { Znode } from './tree.ts'

const CHUNK_BYTES = 256 * 1024
/** The end marker: the path "/", which no znode in a snapshot has. */
const END = Buffer.from([0, 0, 0, 1, 0x2f])

export type ZnodeBatches = AsyncIterable<readonly (readonly [key: string, znode: Znode])[]>

/** Encodes a snapshot. `acls` must contain the ACL of every znode, and parents must come before their children. */
export async function* encodeSnapshot(acls: AclIdTable, batches: ZnodeBatches): AsyncGenerator<Buffer> {
  const chunks = new Chunks()
  yield* chunks.take(head(acls))
  for await (const batch of batches) {
    for (const [key, znode] of batch) yield* chunks.take(encodeZnode(key, znode, acls))
  }
  yield* chunks.take(END)
  yield* chunks.take(sealed(chunks.checksum()))
  yield* chunks.rest()
}

/** Any time-out does for a session that is known only as the owner of znodes. */
const SESSION_TIMEOUT_MS = 30_000

/** Collects znodes in any order, and encodes a snapshot with the sessions that own them. */
export class SnapshotBuilder {
  readonly #acls = new AclIdTable()
  readonly #sessions = new Set<bigint>()
  readonly #znodes: { readonly order: string; readonly bytes: Buffer }[] = []

  add(key: string, znode: Omit<Znode, 'children'>): void {
    if (znode.ephemeralOwner !== 0n) this.#sessions.add(znode.ephemeralOwner)
    // Sorting the slash first gives the order in which servers write: depth first.
    this.#znodes.push({ order: key.replaceAll('/', '\0'), bytes: encodeZnode(key, znode, this.#acls) })
  }

  *encode(): Generator<Buffer> {
    const chunks = new Chunks()
    yield* chunks.take(head(this.#acls, [...this.#sessions]))
    for (const { bytes } of this.#znodes.sort((a, b) => (a.order < b.order ? -1 : 1))) yield* chunks.take(bytes)
    yield* chunks.take(END)
    yield* chunks.take(sealed(chunks.checksum()))
    yield* chunks.rest()
  }
}

/** The tree of a new server (DataTree's constructor), byte for byte as ZooKeeper 3.4.14 writes it. */
export function buildEmptySnapshot(): Buffer {
  const acls = new AclIdTable()
  const znodes = ['', '/zookeeper', '/zookeeper/quota'].map(path => encodeZnode(path, UNTOUCHED, acls))
  const tree = Buffer.concat([head(acls), ...znodes, END])
  return Buffer.concat([tree, sealed(adler32(tree, 0, tree.length, 1))])
}

const UNTOUCHED: Znode = {
  data: Buffer.alloc(0),
  acl: OPEN_ACL,
  children: 0,
  ephemeralOwner: 0n,
  czxid: 0n,
  mzxid: 0n,
  pzxid: 0n,
  ctime: 0,
  mtime: 0,
  version: 0,
  cversion: 0,
  aversion: 0,
}

function sealed(checksum: number): Buffer {
  const seal = Buffer.alloc(8)
  seal.writeBigUInt64BE(BigInt(checksum))
  return Buffer.concat([seal, END])
}

function head(acls: AclIdTable, sessions: readonly bigint[] = []): Buffer {
  const header = Buffer.alloc(FILE_HEADER_BYTES)
  header.writeInt32BE(SNAPSHOT_MAGIC)
  header.writeInt32BE(FORMAT_VERSION, 4)
  header.writeBigInt64BE(-1n, 8)
  return Buffer.concat([
    header,
    int(sessions.length),
    ...sessions.map(encodeSession),
    int(acls.lists.length),
    ...acls.lists.map((list, index) => encodeAcl(BigInt(index + 1), list)),
  ])
}

function encodeSession(id: bigint): Buffer {
  const bytes = Buffer.alloc(12)
  bytes.writeBigUInt64BE(id)
  bytes.writeInt32BE(SESSION_TIMEOUT_MS, 8)
  return bytes
}

function encodeAcl(id: bigint, list: readonly Acl[]): Buffer {
  const header = Buffer.alloc(12)
  header.writeBigInt64BE(id)
  header.writeInt32BE(list.length, 8)
  return Buffer.concat([
    header,
    ...list.flatMap(({ perms, scheme, id }) => [int(perms), ...string(scheme), ...string(id)]),
  ])
}

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

const string = (text: ByteString): readonly Buffer[] => [int(text.length), Buffer.from(text, 'latin1')]

function encodeZnode(key: string, znode: Omit<Znode, 'children'>, acls: AclIdTable): Buffer {
  const { data, acl } = znode
  if (!acl) throw new Error(`${key || '/'} has no ACL`)
  const dataAt = 4 + key.length
  const statAt = dataAt + 4 + (data?.length ?? 0) + 8
  const bytes = Buffer.allocUnsafe(statAt + PERSISTED_STAT_BYTES)
  bytes.writeInt32BE(key.length)
  bytes.write(key, 4, 'latin1')
  bytes.writeInt32BE(data?.length ?? -1, dataAt)
  data?.copy(bytes, dataAt + 4)
  bytes.writeBigInt64BE(BigInt(acls.idOfShared(acl)), statAt - 8)
  bytes.writeBigUInt64BE(znode.czxid, statAt)
  bytes.writeBigUInt64BE(znode.mzxid, statAt + 8)
  time(bytes, statAt + 16, znode.ctime)
  time(bytes, statAt + 24, znode.mtime)
  bytes.writeInt32BE(znode.version, statAt + 32)
  bytes.writeInt32BE(znode.cversion, statAt + 36)
  bytes.writeInt32BE(znode.aversion, statAt + 40)
  bytes.writeBigUInt64BE(znode.ephemeralOwner, statAt + 44)
  bytes.writeBigUInt64BE(znode.pzxid, statAt + 52)
  return bytes
}

function time(bytes: Buffer, offset: number, ms: number): void {
  bytes.writeInt32BE(Math.floor(ms / 0x1_0000_0000), offset)
  bytes.writeUInt32BE(((ms % 0x1_0000_0000) + 0x1_0000_0000) % 0x1_0000_0000, offset + 4)
}

/** Joins small pieces, and computes the checksum. */
class Chunks {
  #buffers: Buffer[] = []
  #bytes = 0
  #sum = 1

  checksum(): number {
    return this.#sum
  }

  *take(piece: Buffer): Generator<Buffer> {
    this.#buffers.push(piece)
    this.#bytes += piece.length
    this.#sum = adler32(piece, 0, piece.length, this.#sum)
    if (this.#bytes >= CHUNK_BYTES) yield* this.rest()
  }

  *rest(): Generator<Buffer> {
    if (this.#bytes > 0) yield Buffer.concat(this.#buffers)
    this.#buffers = []
    this.#bytes = 0
  }
}
