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

/** Encodes a snapshot. `aclIds` must contain the ACL of every znode, and parents must come before their children. */
export async function* encodeSnapshot(aclIds: AclIdTable, batches: ZnodeBatches): AsyncGenerator<Buffer> {
  const chunkWriter = new Chunks()
  yield* chunkWriter.take(head(aclIds))
  for await (const batch of batches) {
    for (const [key, znode] of batch) yield* chunkWriter.take(encodeZnode(key, znode, aclIds))
  }
  yield* chunkWriter.take(END)
  yield* chunkWriter.take(sealed(chunkWriter.checksum()))
  yield* chunkWriter.rest()
}

/** Any time-out does for a session that is known only as the owner of znodes. */
const SESSION_TIMEOUT_MS = 30_000

/** Collects znodes in any order, and encodes a snapshot with the sessions that own them. */
export class SnapshotBuilder {
  readonly #aclIds = new AclIdTable()
  readonly #ownerSessionIds = new Set<bigint>()
  readonly #znodes: { readonly order: string; readonly bytes: Buffer }[] = []

  add(key: string, znode: Omit<Znode, 'children'>): void {
    if (znode.ephemeralOwner !== 0n) this.#ownerSessionIds.add(znode.ephemeralOwner)
    // Sorting the slash first gives the order in which servers write: depth first.
    this.#znodes.push({ order: key.replaceAll('/', '\0'), bytes: encodeZnode(key, znode, this.#aclIds) })
  }

  *encode(): Generator<Buffer> {
    const chunkWriter = new Chunks()
    yield* chunkWriter.take(head(this.#aclIds, [...this.#ownerSessionIds]))
    for (const { bytes } of this.#znodes.sort((a, b) => (a.order < b.order ? -1 : 1))) yield* chunkWriter.take(bytes)
    yield* chunkWriter.take(END)
    yield* chunkWriter.take(sealed(chunkWriter.checksum()))
    yield* chunkWriter.rest()
  }
}

/** The tree of a new server (DataTree's constructor), byte for byte as ZooKeeper 3.4.14 writes it. */
export function buildEmptySnapshot(): Buffer {
  const aclIds = new AclIdTable()
  const encodedZnodes = ['', '/zookeeper', '/zookeeper/quota'].map(path => encodeZnode(path, UNTOUCHED, aclIds))
  const unsealedBytes = Buffer.concat([head(aclIds), ...encodedZnodes, END])
  return Buffer.concat([unsealedBytes, sealed(adler32(unsealedBytes, 0, unsealedBytes.length, 1))])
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
  const checksumBytes = Buffer.alloc(8)
  checksumBytes.writeBigUInt64BE(BigInt(checksum))
  return Buffer.concat([checksumBytes, END])
}

function head(aclIds: AclIdTable, sessionIds: readonly bigint[] = []): Buffer {
  const header = Buffer.alloc(FILE_HEADER_BYTES)
  header.writeInt32BE(SNAPSHOT_MAGIC)
  header.writeInt32BE(FORMAT_VERSION, 4)
  header.writeBigInt64BE(-1n, 8)
  return Buffer.concat([
    header,
    int(sessionIds.length),
    ...sessionIds.map(encodeSession),
    int(aclIds.lists.length),
    ...aclIds.lists.map((aclEntries, index) => encodeAcl(BigInt(index + 1), aclEntries)),
  ])
}

function encodeSession(sessionId: bigint): Buffer {
  const bytes = Buffer.alloc(12)
  bytes.writeBigUInt64BE(sessionId)
  bytes.writeInt32BE(SESSION_TIMEOUT_MS, 8)
  return bytes
}

function encodeAcl(aclId: bigint, aclEntries: readonly Acl[]): Buffer {
  const header = Buffer.alloc(12)
  header.writeBigInt64BE(aclId)
  header.writeInt32BE(aclEntries.length, 8)
  return Buffer.concat([
    header,
    ...aclEntries.flatMap(({ perms, scheme, id }) => [int(perms), ...string(scheme), ...string(id)]),
  ])
}

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

const string = (text: ByteString): readonly Buffer[] => [int(text.length), Buffer.from(text, 'latin1')]

function encodeZnode(key: string, znode: Omit<Znode, 'children'>, aclIds: AclIdTable): Buffer {
  const { data, acl } = znode
  if (!acl) throw new Error(`${key || '/'} has no ACL`)
  const dataOffset = 4 + key.length
  const statOffset = dataOffset + 4 + (data?.length ?? 0) + 8
  const bytes = Buffer.allocUnsafe(statOffset + PERSISTED_STAT_BYTES)
  bytes.writeInt32BE(key.length)
  bytes.write(key, 4, 'latin1')
  bytes.writeInt32BE(data?.length ?? -1, dataOffset)
  data?.copy(bytes, dataOffset + 4)
  bytes.writeBigInt64BE(BigInt(aclIds.idOfShared(acl)), statOffset - 8)
  bytes.writeBigUInt64BE(znode.czxid, statOffset)
  bytes.writeBigUInt64BE(znode.mzxid, statOffset + 8)
  time(bytes, statOffset + 16, znode.ctime)
  time(bytes, statOffset + 24, znode.mtime)
  bytes.writeInt32BE(znode.version, statOffset + 32)
  bytes.writeInt32BE(znode.cversion, statOffset + 36)
  bytes.writeInt32BE(znode.aversion, statOffset + 40)
  bytes.writeBigUInt64BE(znode.ephemeralOwner, statOffset + 44)
  bytes.writeBigUInt64BE(znode.pzxid, statOffset + 52)
  return bytes
}

function time(bytes: Buffer, offset: number, timeMs: number): void {
  bytes.writeInt32BE(Math.floor(timeMs / 0x1_0000_0000), offset)
  bytes.writeUInt32BE(((timeMs % 0x1_0000_0000) + 0x1_0000_0000) % 0x1_0000_0000, offset + 4)
}

/** Joins small pieces, and computes the checksum. */
class Chunks {
  #pendingPieces: Buffer[] = []
  #pendingBytes = 0
  #sum = 1

  checksum(): number {
    return this.#sum
  }

  *take(piece: Buffer): Generator<Buffer> {
    this.#pendingPieces.push(piece)
    this.#pendingBytes += piece.length
    this.#sum = adler32(piece, 0, piece.length, this.#sum)
    if (this.#pendingBytes >= CHUNK_BYTES) yield* this.rest()
  }

  *rest(): Generator<Buffer> {
    if (this.#pendingBytes > 0) yield Buffer.concat(this.#pendingPieces)
    this.#pendingPieces = []
    this.#pendingBytes = 0
  }
}
