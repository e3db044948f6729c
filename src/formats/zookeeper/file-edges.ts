// Looks for signs of lost transactions in the first and last bytes of a member's files.
import { readScript } from '../../base/shell/script.ts'
import { adler32 } from './adler32.ts'
import { isNextZxid, maxZxid, parseDataFileNames } from './choose-files.ts'
import { DamagedFileError, formatHex } from './damage.ts'
import {
  getDigestAfterTransaction,
  getEmptyTreeDigest,
  matchesLeaderDigest,
  type TreeDigestAtZxid,
} from './digest-tracker.ts'
import { decodeTransaction, type Transaction } from './transaction.ts'
import { FRAME_BYTES, SMALLEST_BODY } from './transaction-log.ts'
import { isSupportedDigestVersion } from './tree-digest.ts'

export const printDataFileHeadsAndTailsScript = readScript(import.meta, 'scripts/print-edges.sh')

/**
 * Returns a sign that the member's tree differs from its leader's, if there is one. That is no proof: compare the trees
 * to be sure.
 */
export function findSignsOfDivergenceFromLeader(scriptOutput: string): string | undefined {
  const edgeBytesByFile = new Map(
    scriptOutput.split('\n').map(fileEdgesLine => {
      const [dataFileName = '', ...base64HeadAndTail] = fileEdgesLine.split(' ')
      return [dataFileName, base64HeadAndTail.map(base64HeadOrTail => Buffer.from(base64HeadOrTail, 'base64'))] as const
    }),
  )
  const { snapshots, logs } = parseDataFileNames([...edgeBytesByFile.keys()])
  const [snapshot] = snapshots
  if (!snapshot) return undefined
  // The snapshots of a new server and of a new ensemble have no digest.
  const snapshotDigest =
    (snapshot.compression === 'none' ? parseSnapshotEnd(edgeBytesByFile.get(snapshot.file)?.[0]) : undefined) ??
    ([0n, 1n << 32n].includes(snapshot.zxid) && (logs[0]?.zxid ?? 0n) >> 32n > 1n
      ? getEmptyTreeDigest(snapshot.zxid)
      : undefined)
  /** The last zxid reached so far. Undefined if the end of the previous log could not be read. */
  let reachedZxid: bigint | undefined = snapshot.zxid
  let lastDigest: TreeDigestAtZxid | undefined
  for (const { file: logFileName, zxid: logFirstZxid } of logs) {
    const [head = [], tailTxns = []] = (edgeBytesByFile.get(logFileName) ?? []).map(findRecords)
    if (reachedZxid !== undefined && logFirstZxid > reachedZxid && !isNextZxid(reachedZxid, logFirstZxid))
      return `its logs lack the transactions between ${formatHex(reachedZxid)} and ${formatHex(logFirstZxid)}`
    if (snapshotDigest && [...head, ...tailTxns].some(record => matchesLeaderDigest(snapshotDigest, record) === false))
      return `its tree digest at ${formatHex(snapshotDigest.zxid)} is not the leader's`
    if (lastDigest && lastDigest.zxid > snapshot.zxid && head[0] && matchesLeaderDigest(lastDigest, head[0]) === false)
      return `the tree digest in its logs changes without a write at ${formatHex(logFirstZxid)}`
    const lastTransaction = tailTxns.at(-1)
    reachedZxid = lastTransaction && maxZxid(lastTransaction.zxid, snapshot.zxid)
    lastDigest = lastTransaction && getDigestAfterTransaction(lastTransaction)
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

export function parseSnapshotEnd(snapshotTail: Buffer = Buffer.alloc(0)): TreeDigestAtZxid | undefined {
  for (const zxidSectionBytes of [0, ZXID_SECTION_BYTES]) {
    const offset = snapshotTail.length - zxidSectionBytes - DIGEST_SECTION_BYTES
    if (offset < SEAL_END.length || !snapshotTail.subarray(offset - SEAL_END.length, offset).equals(SEAL_END)) continue
    const digestZxid = snapshotTail.readBigUInt64BE(offset)
    if (digestZxid > 0n && isSupportedDigestVersion(snapshotTail.readInt32BE(offset + 8)))
      return { zxid: digestZxid, digest: snapshotTail.readBigUInt64BE(offset + 12) }
  }
  return undefined
}

/** Returns the whole records in a piece of a log that may begin and end anywhere. */
export function findRecords(logPart: Buffer): readonly Transaction[] {
  const transactions: Transaction[] = []
  for (let offset = 0; offset + FRAME_BYTES < logPart.length; offset++) {
    const bodyStart = offset + FRAME_BYTES
    const bodyEnd = bodyStart + logPart.readUInt32BE(offset + 8)
    if (bodyEnd < bodyStart + SMALLEST_BODY || logPart[bodyEnd] !== 0x42 || logPart.readUInt32BE(offset) !== 0) continue
    if (logPart.readUInt32BE(offset + 4) !== adler32(logPart, bodyStart, bodyEnd)) continue
    try {
      transactions.push(decodeTransaction(logPart, bodyStart, bodyEnd, 0))
      offset = bodyEnd
    } catch (error) {
      if (!(error instanceof DamagedFileError)) throw error
    }
  }
  return transactions
}
