// Decodes ZooKeeper snapshots as a stream. Sources: apache/zookeeper FileSnap.java, DataTree.serialize,
// ReferenceCountedACLCache.serialize.

import type { Acl } from './acl.ts'
import { readInt32BE } from './big-endian.ts'
import { BufferedStreamReader } from './byte-window.ts'
import { DamagedFileError, formatHex } from './damage.ts'
import { type ByteString, JuteReader } from './jute.ts'
import { PERSISTED_STAT_BYTES, SnapshotZnode } from './snapshot-znode.ts'
import { isSupportedDigestVersion } from './tree-digest.ts'

export const SNAPSHOT_MAGIC = 0x5a4b534e // The ASCII bytes "ZKSN".
export const FORMAT_VERSION = 2
export const FILE_HEADER_BYTES = 16
/**
 * The largest length of a path or of data; greater lengths count as damage. jute.maxbuffer is 1 MiB, but operators
 * raise it.
 */
export const MAX_FIELD_BYTES = 64 * 1024 * 1024
const ZNODES_AT_ONCE = 1024

interface Session {
  readonly id: bigint
  readonly timeoutMs: number
}

/** The information that follows the znodes in a snapshot. */
export interface SnapshotTrailer {
  readonly znodes: number
  /** Since 3.6, the last transaction applied when the digest was taken. 0 means unknown. */
  readonly digestZxid: bigint | null
  /** The digest of the member's own tree at that zxid, if it is known. */
  readonly treeDigest?: bigint
}

export type SnapshotPart =
  | { readonly kind: 'sessions'; readonly sessions: readonly Session[] }
  | { readonly kind: 'acls'; readonly acls: ReadonlyMap<bigint, readonly Acl[]> }
  | { readonly kind: 'znodes'; readonly znodes: readonly SnapshotZnode[] }
  | { readonly kind: 'sealed'; readonly seal: SnapshotTrailer }

/**
 * Yields the parts of a snapshot in order. The last part, `sealed`, comes only if every checksum was right, so be ready
 * to drop the znodes before it. Throws `DamagedFileError`.
 */
export async function* decodeSnapshot(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<SnapshotPart> {
  const window = new BufferedStreamReader(bytes)
  try {
    await header(window)
    yield { kind: 'sessions', sessions: await sessions(window) }
    yield { kind: 'acls', acls: await aclTable(window) }
    let count = 0
    for (;;) {
      const { znodes, ended } = await someZnodes(window)
      count += znodes.length
      if (znodes.length > 0) yield { kind: 'znodes', znodes }
      if (ended) break
    }
    yield { kind: 'sealed', seal: await seals(window, count) }
  } finally {
    await window.close()
  }
}

async function header(window: BufferedStreamReader): Promise<void> {
  await want(window, FILE_HEADER_BYTES, 'the header of a snapshot')
  const magic = window.bytes.readInt32BE(window.offset)
  if (magic !== SNAPSHOT_MAGIC) throw new DamagedFileError(0, 'ZKSN, the mark of a snapshot', formatHex(magic >>> 0))
  const version = window.bytes.readInt32BE(window.offset + 4)
  if (version !== FORMAT_VERSION) throw new DamagedFileError(4, `format version ${FORMAT_VERSION}`, String(version))
  window.take(FILE_HEADER_BYTES)
}

async function sessions(window: BufferedStreamReader): Promise<Session[]> {
  const sessionList: Session[] = []
  for (let remainingCount = await count(window, 'a count of sessions'); remainingCount > 0; remainingCount--) {
    const jute = await reader(window, 12, 'a session')
    sessionList.push({ id: jute.unsignedLong(), timeoutMs: jute.int() })
    window.take(12)
  }
  return sessionList
}

async function aclTable(window: BufferedStreamReader): Promise<Map<bigint, Acl[]>> {
  const table = new Map<bigint, Acl[]>()
  for (let aclsLeft = await count(window, 'a count of ACLs'); aclsLeft > 0; aclsLeft--) {
    const id = (await reader(window, 8, 'the id of an ACL')).long()
    window.take(8)
    const entries: Acl[] = []
    for (let entriesLeft = await count(window, 'a count of ACL entries'); entriesLeft > 0; entriesLeft--) {
      const perms = (await reader(window, 4, 'the permissions of an ACL entry')).int()
      window.take(4)
      entries.push({ perms, scheme: await string(window, 'a scheme'), id: await string(window, 'an ACL id') })
    }
    table.set(id, entries)
  }
  return table
}

/** Reads a batch of znodes, and returns it early rather than wait for more bytes. */
async function someZnodes(window: BufferedStreamReader): Promise<{ znodes: SnapshotZnode[]; ended: boolean }> {
  const znodes: SnapshotZnode[] = []
  while (znodes.length < ZNODES_AT_ONCE) {
    if (window.available < 4) {
      if (znodes.length > 0) return { znodes, ended: false }
      await want(window, 4, 'a path')
    }
    const pathLength = readInt32BE(window.bytes, window.offset)
    checkLength(window.position, pathLength, 0, 'the length of a path')
    const dataAt = 4 + pathLength
    if (pathLength === 1) {
      await want(window, 5, 'a path')
      if (window.bytes[window.offset + 4] === 0x2f) {
        window.take(5)
        return { znodes, ended: true }
      }
    }
    if (window.available < dataAt + 4) {
      if (znodes.length > 0) return { znodes, ended: false }
      await want(window, dataAt + 4, 'a path and the length of its data')
    }
    const dataLength = readInt32BE(window.bytes, window.offset + dataAt)
    checkLength(window.position + dataAt, dataLength, -1, 'the length of data')
    const dataEnd = dataAt + 4 + Math.max(dataLength, 0)
    const size = dataEnd + 8 + PERSISTED_STAT_BYTES
    if (window.available < size) {
      if (znodes.length > 0) return { znodes, ended: false }
      await want(window, size, 'a znode')
    }
    if (pathLength > 0 && window.bytes[window.offset + 4] !== 0x2f) {
      throw new DamagedFileError(
        window.position + 4,
        'a path that starts with /',
        formatHex(window.bytes[window.offset + 4] ?? 0),
      )
    }
    const start = window.offset
    znodes.push(new SnapshotZnode(window.bytes, start, start + dataAt, start + dataEnd))
    window.take(size)
  }
  return { znodes, ended: false }
}

async function seals(window: BufferedStreamReader, znodes: number): Promise<SnapshotTrailer> {
  await seal(window, 'the first seal')
  let digest: Omit<SnapshotTrailer, 'znodes'> = { digestZxid: null }
  // The remaining length shows what follows: a digest has 33 bytes (version 2), the last zxid 21, and both 54.
  await window.fill(22)
  if (window.available > 21) {
    digest = await digestSection(window)
    await seal(window, 'the seal of the digest')
    await window.fill(1)
  }
  if (window.available > 0) {
    await want(window, 8, 'the last processed zxid') // This section exists since 3.9.
    window.take(8)
    await seal(window, 'the seal of the last processed zxid')
  }
  if (await window.fill(1)) throw new DamagedFileError(window.position, 'the end of the file', 'more bytes')
  return { znodes, ...digest }
}

async function digestSection(window: BufferedStreamReader): Promise<Omit<SnapshotTrailer, 'znodes'>> {
  const jute = await reader(window, 12, 'a digest')
  const digestZxid = jute.unsignedLong()
  const version = jute.int()
  window.take(12)
  if (version < 2) {
    await string(window, 'a digest as text')
    return { digestZxid }
  }
  const treeDigest = (await reader(window, 8, 'a digest')).unsignedLong()
  window.take(8)
  return digestZxid > 0n && isSupportedDigestVersion(version) ? { digestZxid, treeDigest } : { digestZxid }
}

/** Verifies a seal: the Adler-32 of all preceding bytes as a long, followed by the string "/". */
async function seal(window: BufferedStreamReader, label: string): Promise<void> {
  const computedSum = BigInt(window.checksum())
  const offset = window.position
  const jute = await reader(window, 13, label)
  const storedSum = jute.unsignedLong()
  if (storedSum !== computedSum)
    throw new DamagedFileError(offset, `${label}: checksum ${formatHex(computedSum)}`, formatHex(storedSum))
  const markerLength = jute.int()
  if (markerLength !== 1 || jute.bytes[jute.pos] !== 0x2f)
    throw new DamagedFileError(offset + 8, `${label}: the mark "/"`, 'other bytes')
  window.take(13)
}

async function count(window: BufferedStreamReader, label: string): Promise<number> {
  const jute = await reader(window, 4, label)
  const value = jute.int()
  if (value < -1) throw new DamagedFileError(window.position, label, String(value))
  window.take(4)
  return value
}

async function string(window: BufferedStreamReader, label: string): Promise<ByteString> {
  const length = (await reader(window, 4, label)).int()
  checkLength(window.position, length, 0, `the length of ${label}`)
  await want(window, 4 + length, label)
  const text = window.bytes.toString('latin1', window.offset + 4, window.offset + 4 + length)
  window.take(4 + length)
  return text
}

async function reader(window: BufferedStreamReader, bytes: number, label: string): Promise<JuteReader> {
  await want(window, bytes, label)
  return new JuteReader(window.bytes, window.offset)
}

async function want(window: BufferedStreamReader, bytes: number, label: string): Promise<void> {
  if (window.available >= bytes || (await window.fill(bytes))) return
  throw new DamagedFileError(window.position, label, `the end of the file after ${window.available} bytes of it`)
}

function checkLength(offset: number, length: number, minLength: number, label: string): void {
  if (length < minLength || length > MAX_FIELD_BYTES) throw new DamagedFileError(offset, label, String(length))
}
