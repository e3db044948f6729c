// Looks for signs of lost transactions in the first and last bytes of a member's files.
import { readScript } from '../../base/shell/script.ts'
import { adler32 } from './adler32.ts'
import { isNextZxid, maxZxid, parseDataFileNames } from './choose-files.ts'
import { DamagedFileError, formatHex } from './damage.ts'
import { getDigestAfterTransaction, matchesLeaderDigest, type TreeDigestAtZxid } from './digest-tracker.ts'
import { decodeTransaction, type Transaction } from './transaction.ts'
import { isSupportedDigestVersion } from './tree-digest.ts'

export const printDataFileHeadsAndTailsScript = readScript(import.meta, 'scripts/print-edges.sh')

/**
 * Returns a sign that the member's tree differs from its leader's, if there is one. That is no proof: compare the trees
 * to be sure.
 */
export function findSignsOfDivergenceFromLeader(output: string): string | undefined {
  const edges = new Map(
    output.split('\n').map(line => {
      const [name = '', ...pieces] = line.split(' ')
      return [name, pieces.map(piece => Buffer.from(piece, 'base64'))] as const
    }),
  )
  const { snapshots, logs } = parseDataFileNames([...edges.keys()])
  const [snapshot] = snapshots
  if (!snapshot) return undefined
  const own = snapshot.compression === 'none' ? parseSnapshotEnd(edges.get(snapshot.file)?.[0]) : undefined
  /** The last zxid reached so far. Undefined if the end of the previous log could not be read. */
  let reached: bigint | undefined = snapshot.zxid
  let before: TreeDigestAtZxid | undefined
  for (const { file, zxid } of logs) {
    const [head = [], tail = []] = (edges.get(file) ?? []).map(findRecords)
    if (reached !== undefined && zxid > reached && !isNextZxid(reached, zxid))
      return `its logs lack the transactions between ${formatHex(reached)} and ${formatHex(zxid)}`
    if (own && [...head, ...tail].some(record => matchesLeaderDigest(own, record) === false))
      return `its tree digest at ${formatHex(own.zxid)} is not the leader's`
    if (before && before.zxid > snapshot.zxid && head[0] && matchesLeaderDigest(before, head[0]) === false)
      return `the tree digest in its logs changes without a write at ${formatHex(zxid)}`
    const last = tail.at(-1)
    reached = last && maxZxid(last.zxid, snapshot.zxid)
    before = last && getDigestAfterTransaction(last)
  }
  return undefined
}

const SEAL_END = Buffer.from('000000012f', 'hex')
/**
 * The size of the digest section at the end of a snapshot: zxid, version and digest, followed by a checksum and an end
 * marker.
 */
const DIGEST_SECTION_BYTES = 33
/** The size of the section that follows the digest since 3.9: the last zxid, with its own checksum and end marker. */
const ZXID_SECTION_BYTES = 21

function parseSnapshotEnd(bytes: Buffer = Buffer.alloc(0)): TreeDigestAtZxid | undefined {
  for (const behind of [0, ZXID_SECTION_BYTES]) {
    const at = bytes.length - behind - DIGEST_SECTION_BYTES
    if (at < SEAL_END.length || !bytes.subarray(at - SEAL_END.length, at).equals(SEAL_END)) continue
    const zxid = bytes.readBigUInt64BE(at)
    if (zxid > 0n && isSupportedDigestVersion(bytes.readInt32BE(at + 8)))
      return { zxid, tree: bytes.readBigUInt64BE(at + 12) }
  }
  return undefined
}

/** The size of a log record's frame, which consists of its checksum and its length. */
const FRAME_BYTES = 12
/** The smallest size of a log record's body, which has at least its TxnHeader. */
const SMALLEST_BODY = 32

/** Returns the whole records in a piece of a log that may begin and end anywhere. */
function findRecords(bytes: Buffer): readonly Transaction[] {
  const records: Transaction[] = []
  for (let at = 0; at + FRAME_BYTES < bytes.length; at++) {
    const start = at + FRAME_BYTES
    const end = start + bytes.readUInt32BE(at + 8)
    if (end < start + SMALLEST_BODY || bytes[end] !== 0x42 || bytes.readUInt32BE(at) !== 0) continue
    if (bytes.readUInt32BE(at + 4) !== adler32(bytes, start, end)) continue
    try {
      records.push(decodeTransaction(bytes, start, end, 0))
      at = end
    } catch (error) {
      if (!(error instanceof DamagedFileError)) throw error
    }
  }
  return records
}
