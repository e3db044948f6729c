// Replays the ZooKeeper files of a backup and checks the manifest's claims.

import { OperationError } from '../../base/errors.ts'
import { checkSnapshot, decompressSnapshot } from '../../formats/zookeeper/check-snapshot.ts'
import { parseDataFileNames } from '../../formats/zookeeper/choose-files.ts'
import { formatDamageNotes, formatHex } from '../../formats/zookeeper/damage.ts'
import type { DataTree } from '../../formats/zookeeper/data-tree.ts'
import { rebuildAndVerifyZookeeperTree } from '../../formats/zookeeper/inspect.ts'
import { saveZookeeperFiles, type UnpackedFiles, unpackZookeeperFiles } from '../../formats/zookeeper/unpack-files.ts'
import type { ObjectContentFields, ObjectContentOfKind } from '../../store/content.ts'
import { convertApiCopyToFiles } from '../objects/api-copy-as-files.ts'

export interface ReplayedZookeeperFiles {
  readonly files: UnpackedFiles
  readonly zxid: bigint
  readonly fuzzEnd: bigint
  readonly znodes: number
  readonly transactions: number
  /** About the size of a snapshot of the replayed tree, most of which may have come from the logs. */
  readonly treeBytes: number
}

const pathAndStatBytes = 200

/** Every DC/OS cluster has these znodes. */
const requiredZnodes = ['/cluster-id', '/mesos', '/marathon'] as const

/**
 * Unpacks and replays ZooKeeper's files, and compares the result with the manifest.
 * @throws Error that says which value differs
 */
export async function replayZookeeperBackup(
  archiveStream: AsyncIterable<Uint8Array>,
  scratchFolder: string,
  claimedFields: ObjectContentOfKind<'zookeeper-files'>,
  expectedClusterId: string | undefined,
): Promise<ReplayedZookeeperFiles> {
  const unpackedFiles = await unpackZookeeperFiles(archiveStream, scratchFolder)
  const fuzzEndZxid = BigInt(claimedFields.fuzzEnd)
  const rebuiltTree = await rebuildAndVerifyZookeeperTree(unpackedFiles, { fuzzEnd: fuzzEndZxid })
  if (rebuiltTree.claim !== 'exact') {
    const inexactReason =
      rebuiltTree.claim === 'none' ? rebuiltTree.reason : `it is complete only up to ${formatHex(rebuiltTree.zxid)}`
    throw new OperationError([inexactReason, formatDamageNotes(rebuiltTree.notes) || []].flat().join('; '))
  }
  const { zxid: reachedZxid, transactions, base: baseSnapshotName, state } = rebuiltTree
  assertAsInManifest(claimedFields, {
    exactAt: formatHex(reachedZxid),
    transactions,
    ...(baseSnapshotName === undefined ? {} : await snapshotFacts(unpackedFiles, baseSnapshotName)),
  })
  if (expectedClusterId !== undefined) await requireClusterZnodes(state, expectedClusterId)
  const { znodes, dataBytes } = state.totals
  state.close()
  const treeBytes = dataBytes + znodes * pathAndStatBytes
  return { files: unpackedFiles, fuzzEnd: fuzzEndZxid, zxid: reachedZxid, transactions, znodes, treeBytes }
}

/**
 * Saves a copy through the API as a snapshot, and compares it with the manifest.
 * @throws Error that says which value differs
 */
export async function replayZookeeperApiCopy(
  dumpStream: AsyncIterable<Uint8Array>,
  scratchFolder: string,
  claimedFields: ObjectContentOfKind<'zookeeper-znodes'>,
  expectedClusterId: string | undefined,
): Promise<ReplayedZookeeperFiles> {
  const { zxid, znodes: znodeCount, claim, ...convertedCopy } = await convertApiCopyToFiles(dumpStream)
  assertAsInManifest(claimedFields, { znodes: znodeCount, claim, ...(claim === 'exact' && { zxid: formatHex(zxid) }) })
  const savedSnapshotFiles = await saveZookeeperFiles(convertedCopy.files, scratchFolder)
  const rebuildResult = await rebuildAndVerifyZookeeperTree(savedSnapshotFiles, { fuzzEnd: zxid })
  if (rebuildResult.claim === 'none') throw new OperationError(rebuildResult.reason)
  if (expectedClusterId !== undefined) await requireClusterZnodes(rebuildResult.state, expectedClusterId)
  rebuildResult.state.close()
  const treeBytes = savedSnapshotFiles.snapshotBytes
  return { files: savedSnapshotFiles, fuzzEnd: zxid, zxid, transactions: 0, znodes: znodeCount, treeBytes }
}

function assertAsInManifest(claimed: ObjectContentFields, replayedFields: Readonly<Record<string, unknown>>): void {
  for (const [field, value] of Object.entries(replayedFields)) {
    if (field in claimed && claimed[field] !== value)
      throw new OperationError(`${field}: the manifest says ${String(claimed[field])}, replayed it is ${String(value)}`)
  }
}

async function snapshotFacts(files: UnpackedFiles, snapshotFileName: string): Promise<object> {
  const [parsedSnapshotName] = parseDataFileNames([snapshotFileName]).snapshots
  if (!parsedSnapshotName) return {}
  const { seal } = await checkSnapshot(decompressSnapshot(files.open(snapshotFileName), parsedSnapshotName.compression))
  return { snapshotZxid: formatHex(parsedSnapshotName.zxid), znodesInSnapshot: seal.znodes }
}

async function requireClusterZnodes(dataTree: DataTree, expectedClusterId: string): Promise<void> {
  const missingZnodePaths = new Set<string>(requiredZnodes)
  for await (const [znodeKey, { data: znodeBytes }] of dataTree.znodes()) {
    if (!missingZnodePaths.delete(znodeKey) || znodeKey !== '/cluster-id') continue
    const clusterIdInZnode = znodeBytes?.toString('utf8').trim() ?? ''
    if (clusterIdInZnode !== expectedClusterId)
      throw new OperationError(`/cluster-id in it is ${clusterIdInZnode}, the backup is of ${expectedClusterId}`)
  }
  if (missingZnodePaths.size > 0) throw new OperationError(`there is no ${[...missingZnodePaths].join(', no ')} in it`)
}
