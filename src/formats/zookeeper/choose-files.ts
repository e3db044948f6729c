// Chooses the snapshots and logs that a state needs, by their names.
// A snapshot's name has the last zxid when its writing started, a log's name that of its first
// record (apache/zookeeper persistence/Util.java).

export type Compression = 'none' | 'gzip' | 'snappy'

export interface SnapshotFileInfo {
  readonly file: string
  readonly zxid: bigint
  readonly compression: Compression
}

export interface LogFileInfo {
  readonly file: string
  readonly zxid: bigint
}

/** Returns the snapshots and logs among the names, in ascending order of zxid. Other files are ignored. */
export function parseDataFileNames(files: readonly string[]): { snapshots: SnapshotFileInfo[]; logs: LogFileInfo[] } {
  const snapshots: SnapshotFileInfo[] = []
  const txnLogFiles: LogFileInfo[] = []
  for (const file of files) {
    const baseName = file.slice(file.lastIndexOf('/') + 1)
    const [, fileKind, zxidHex = '', suffix] = /^(snapshot|log)\.([0-9a-f]{1,16})(\.gz|\.snappy)?$/.exec(baseName) ?? []
    const zxid = BigInt(`0x${zxidHex || '0'}`)
    if (fileKind === 'log' && suffix === undefined) txnLogFiles.push({ file, zxid })
    if (fileKind === 'snapshot') {
      snapshots.push({ file, zxid, compression: suffix === '.gz' ? 'gzip' : suffix === '.snappy' ? 'snappy' : 'none' })
    }
  }
  const compareByZxid = (a: LogFileInfo, b: LogFileInfo) =>
    a.zxid < b.zxid ? -1 : a.zxid > b.zxid ? 1 : a.file < b.file ? -1 : 1
  return { snapshots: snapshots.sort(compareByZxid), logs: txnLogFiles.sort(compareByZxid) }
}

/** Returns the log that holds the record after `baseZxid`, and all later ones. Logs do not start where snapshots do. */
export function selectTransactionLogsAfterZxid(logs: readonly LogFileInfo[], baseZxid: bigint): readonly LogFileInfo[] {
  const firstNeededLogIndex = logs.findLastIndex(logFile => logFile.zxid <= baseZxid + 1n)
  return logs.slice(Math.max(firstNeededLogIndex, 0))
}

/** True if `nextZxid` is `previousZxid` + 1, or the first zxid of a later epoch, whose counter starts at 1. */
export function isNextZxid(previousZxid: bigint, nextZxid: bigint): boolean {
  return nextZxid === previousZxid + 1n || (nextZxid >> 32n > previousZxid >> 32n && (nextZxid & 0xffff_ffffn) === 1n)
}

export const getEpoch = (zxid: bigint): bigint => zxid >> 32n

/** Returns the number of transactions in the epoch, up to this one. It is 0 for a leader that has written nothing. */
export const countInEpoch = (zxid: bigint): number => Number(zxid & 0xffff_ffffn)

export function minZxid(zxid: bigint, otherZxid: bigint): bigint {
  if (zxid < otherZxid) return zxid
  return otherZxid
}

export function maxZxid(zxid: bigint, otherZxid: bigint): bigint {
  if (zxid > otherZxid) return zxid
  return otherZxid
}
