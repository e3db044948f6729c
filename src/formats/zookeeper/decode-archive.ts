// Verifies a hot copy of ZooKeeper while it is streamed.

import { readTarEntries } from '../tar.ts'
import { checkSnapshot, decompressSnapshot } from './check-snapshot.ts'
import { ChildListTracker, type LongestChildList } from './child-lists.ts'
import { maxZxid, parseDataFileNames } from './choose-files.ts'
import { DamagedFileError, type DamageNote, formatHex } from './damage.ts'
import type { ZookeeperDataFiles } from './data-files.ts'
import { DigestTracker, type DigestVerdict, getEmptyTreeDigest } from './digest-tracker.ts'
import { type EpochJump, LogChainReader } from './follow-logs.ts'
import { estimateSnapshotEndTime } from './inspect.ts'
import { LastingZnodeTracker } from './lasting-znodes.ts'
import { applyTransaction } from './replay.ts'
import type { TxnBody } from './transaction.ts'
import { createInitialZookeeperTree, type ZnodeTree } from './tree.ts'
import { type LargestZnode, LargestZnodeTracker } from './znode-sizes.ts'

export interface ZookeeperArchiveSummary {
  readonly snapshotStartZxid: bigint
  readonly znodesInSnapshot: number
  /**
   * The number of znodes after replaying the logs. Set only if the snapshot is that of a new server, so that all znodes
   * come from the logs. No transaction is partly in such a snapshot.
   */
  readonly znodesInLogs: number | undefined
  readonly largestZnode: LargestZnode
  readonly longestChildList: LongestChildList
  readonly lastingZnodes: LastingZnodeTracker
  /** The first transaction after the snapshot. `lastZxid` is the last one that is reached without a gap. */
  readonly firstZxid: bigint | undefined
  readonly lastZxid: bigint
  readonly transactionCount: number
  /** The zxid whose exact state the archive reproduces. Undefined if there is none, and then `notes` say why. */
  readonly exactAt: bigint | undefined
  /** True if transactions are known to be missing after `lastZxid`. */
  readonly hasGap: boolean
  readonly epochJumps: readonly EpochJump[]
  readonly digestVerdict: DigestVerdict
  readonly notes: readonly DamageNote[]
}

export interface DecodeArchiveOptions {
  /**
   * The member's zxid after the snapshot was hard-linked and before the logs were. With 'at rest', ZooKeeper is not
   * running, so the logs themselves must show that they continue after the snapshot was written.
   */
  readonly fuzzEnd: bigint | 'at rest'
}

/**
 * Verifies a tar of a ZooKeeper snapshot and its logs while it is streamed, and reports the zxid that it reaches.
 * @throws Error if the tar is not complete, or has no snapshot before its logs
 */
export const decodeZookeeperArchive = (
  tarStream: AsyncIterable<Uint8Array>,
  options: DecodeArchiveOptions,
): Promise<ZookeeperArchiveSummary> => decodeInOrder(readFilesOfTar(tarStream), options)

/** Does the same for a hot copy that was unpacked. */
export const decodeZookeeperFiles = (
  { names, open, changedAt }: ZookeeperDataFiles,
  options: DecodeArchiveOptions,
): Promise<ZookeeperArchiveSummary> =>
  decodeInOrder(
    names.map(file => ({ file, mtimeMs: changedAt?.(file), chunks: open(file) })),
    options,
  )

interface StreamedFile {
  readonly file: string
  readonly mtimeMs: number | undefined
  readonly chunks: AsyncIterable<Uint8Array>
}

async function* readFilesOfTar(tarStream: AsyncIterable<Uint8Array>): AsyncGenerator<StreamedFile> {
  for await (const entry of readTarEntries(tarStream)) {
    const { name, type, mtime } = entry.header
    const chunks = drainedAtTheEnd(entry)
    if (type === 'file') yield { file: name, mtimeMs: mtime?.getTime(), chunks }
    for await (const _ of chunks);
  }
}

async function decodeInOrder(
  files: AsyncIterable<StreamedFile> | Iterable<StreamedFile>,
  { fuzzEnd }: DecodeArchiveOptions,
): Promise<ZookeeperArchiveSummary> {
  const notes: DamageNote[] = []
  let snapshot: { file: string; zxid: bigint; znodes: number; sizes: LargestZnodeTracker; latest: bigint } | undefined
  let logReader: LogChainReader | undefined
  let digestTracker: DigestTracker | undefined
  let treeFromLogs: ZnodeTree | undefined
  const lasting = new LastingZnodeTracker()
  const childLists = new ChildListTracker(lasting)
  for await (const { file, mtimeMs, chunks: entryChunks } of files) {
    const { snapshots, logs } = parseDataFileNames([file])
    const [snapshotFile] = snapshots
    const [logFile] = logs
    if (snapshotFile) {
      if (snapshot) throw new Error(`the archive has a second snapshot, ${file}`)
      snapshot = { file, zxid: snapshotFile.zxid, znodes: 0, sizes: new LargestZnodeTracker(), latest: 0n }
      try {
        const verifiedSnapshot = await checkSnapshot(
          decompressSnapshot(entryChunks, snapshotFile.compression),
          znode => {
            lasting.add(znode)
            childLists.add(znode)
          },
        )
        const { seal, maxStatZxid, largestZnodes } = verifiedSnapshot
        const digestZxid = seal.digestZxid ?? 0n
        snapshot = { ...snapshot, znodes: seal.znodes, sizes: largestZnodes, latest: maxZxid(digestZxid, maxStatZxid) }
        const snapshotEndTimeMs = estimateSnapshotEndTime(mtimeMs, verifiedSnapshot)
        const tree = snapshotFile.zxid === 0n && snapshot.latest === 0n ? createInitialZookeeperTree('3.4') : undefined
        treeFromLogs = tree
        const snapshotDigest = seal.treeDigest === undefined ? undefined : { zxid: digestZxid, digest: seal.treeDigest }
        digestTracker = new DigestTracker(
          snapshotDigest ?? (maxStatZxid === 0n ? getEmptyTreeDigest(snapshotFile.zxid) : undefined),
        )
        logReader = new LogChainReader({
          base: snapshotFile.zxid,
          settledAfter: snapshotEndTimeMs,
          onRecord: transaction => digestTracker?.see(transaction),
          onTransaction(transaction) {
            largestZnodes.apply(transaction.change)
            lasting.apply(transaction.change)
            childLists.apply(transaction.change, transaction.session)
            if (tree) applyTransaction(tree, transaction, '3.4', withoutData(transaction.change))
          },
        })
      } catch (error) {
        if (!(error instanceof DamagedFileError)) throw error
        notes.push(error.in(file))
      }
    } else if (logFile) {
      if (!snapshot)
        throw new Error(`${file} comes before the snapshot: the archive is not one of dcosctl's hot copies`)
      if (logReader && !logReader.hasGap) await logReader.read(logFile, entryChunks)
    }
  }
  treeFromLogs?.znodes.close()
  if (!snapshot) throw new Error('there is no snapshot in the archive')
  const { file, zxid: snapshotStartZxid, znodes: znodesInSnapshot, sizes: largestZnodeTracker, latest } = snapshot
  const end = fuzzEnd === 'at rest' ? latest : maxZxid(fuzzEnd, latest)
  const logsResult = logReader?.result()
  const lastZxid = logsResult?.lastZxid ?? snapshotStartZxid
  notes.push(...(logsResult?.notes ?? []))
  if (logsResult && lastZxid < end) {
    const observed = `logs up to ${formatHex(lastZxid)}`
    notes.push({
      file,
      offset: 0,
      expected: `logs up to ${formatHex(end)}, which may be partly in this snapshot`,
      observed,
    })
  }
  // Unless padding shows that the log ends here, unreadable transactions may be partly in the
  // snapshot.
  const logsBreakOff = fuzzEnd === 'at rest' && logsResult?.end === 'open' && !logsResult.isPastSnapshotWrite
  if (logsBreakOff) {
    const expectedText = 'to know which later transactions are partly in this snapshot'
    notes.push({
      file,
      offset: 0,
      expected: expectedText,
      observed: `logs that break off behind ${formatHex(lastZxid)}`,
    })
  }
  return {
    snapshotStartZxid,
    znodesInSnapshot,
    znodesInLogs: treeFromLogs?.znodes.size,
    largestZnode: largestZnodeTracker.largest,
    longestChildList: childLists.longest,
    lastingZnodes: lasting,
    firstZxid: logsResult?.firstZxid,
    lastZxid,
    transactionCount: logsResult?.recordCount ?? 0,
    exactAt: logsResult && logsResult.end !== 'broken' && !logsBreakOff && lastZxid >= end ? lastZxid : undefined,
    hasGap: logsResult?.end === 'broken',
    epochJumps: logsResult?.epochJumps ?? [],
    digestVerdict: digestTracker?.verdict ?? 'none',
    notes,
  }
}

/** For a tree whose znodes are only counted. */
function withoutData(change: TxnBody): TxnBody {
  if (change.kind === 'multi') return { ...change, subChanges: change.subChanges.map(withoutData) }
  return change.kind === 'create' || change.kind === 'setData' ? { ...change, data: null } : change
}

/**
 * Yields a tar entry's bytes, and reads the rest if the consumer stops early: tar-stream goes to the next entry only
 * when this one was read to its end.
 */
async function* drainedAtTheEnd(tarEntry: AsyncIterable<unknown>): AsyncGenerator<Uint8Array> {
  const entryIterator = tarEntry[Symbol.asyncIterator]()
  let isDrained = false
  try {
    for (;;) {
      const readResult = await entryIterator.next()
      isDrained = readResult.done === true
      if (readResult.done) return
      if (readResult.value instanceof Uint8Array) yield readResult.value
    }
  } finally {
    while (!isDrained) isDrained = (await entryIterator.next()).done === true
  }
}
