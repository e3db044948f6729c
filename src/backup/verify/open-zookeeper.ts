// Replays the ZooKeeper files of a backup and checks the manifest's claims.

import { OperationError } from '../../base/errors.ts'
import { checkSnapshot, decompressSnapshot } from '../../formats/zookeeper/check-snapshot.ts'
import { parseDataFileNames } from '../../formats/zookeeper/choose-files.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import type { DataTree } from '../../formats/zookeeper/data-tree.ts'
import { rebuildAndVerifyZookeeperTree } from '../../formats/zookeeper/inspect.ts'
import { saveZookeeperFiles, type UnpackedFiles, unpackZookeeperFiles } from '../../formats/zookeeper/unpack-files.ts'
import type { ObjectContentFields, ObjectContentOfKind } from '../../store/content.ts'
import { convertApiCopyToFiles } from '../objects/api-copy-as-files.ts'
import { formatZookeeperDamageNote } from '../objects/zookeeper-digest.ts'

export interface ReplayedZookeeperFiles {
  readonly files: UnpackedFiles
  readonly zxid: bigint
  readonly fuzzEnd: bigint
  readonly znodes: number
  readonly transactions: number
}

/** Every DC/OS cluster has these znodes. */
const requiredZnodes = ['/cluster-id', '/mesos', '/marathon'] as const

/**
 * Unpacks and replays ZooKeeper's files, and compares the result with the manifest.
 * @throws Error that says which value differs
 */
export async function replayZookeeperBackup(
  archiveStream: AsyncIterable<Uint8Array>,
  scratchFolder: string,
  manifestFields: ObjectContentOfKind<'zookeeper-files'>,
  clusterId: string | undefined,
): Promise<ReplayedZookeeperFiles> {
  const files = await unpackZookeeperFiles(archiveStream, scratchFolder)
  const fuzzEnd = BigInt(manifestFields.fuzzEnd)
  const inspection = await rebuildAndVerifyZookeeperTree(files, { fuzzEnd })
  if (inspection.claim !== 'exact') {
    const inexactReason =
      inspection.claim === 'none' ? inspection.reason : `it is complete only up to ${formatHex(inspection.zxid)}`
    throw new OperationError([inexactReason, ...inspection.notes.map(formatZookeeperDamageNote)].join('; '))
  }
  const { zxid, transactions, base, state } = inspection
  assertAsInManifest(manifestFields, {
    exactAt: formatHex(zxid),
    transactions,
    ...(base === undefined ? {} : await snapshotFacts(files, base)),
  })
  if (clusterId !== undefined) await requireClusterZnodes(state, clusterId)
  return { files, fuzzEnd, zxid, transactions, znodes: state.totals.znodes }
}

/**
 * Saves a copy through the API as a snapshot, and compares it with the manifest.
 * @throws Error that says which value differs
 */
export async function replayZookeeperApiCopy(
  dumpStream: AsyncIterable<Uint8Array>,
  scratchFolder: string,
  manifestFields: ObjectContentOfKind<'zookeeper-znodes'>,
  clusterId: string | undefined,
): Promise<ReplayedZookeeperFiles> {
  const { zxid, znodes, claim, ...convertedCopy } = await convertApiCopyToFiles(dumpStream)
  assertAsInManifest(manifestFields, { znodes, claim, ...(claim === 'exact' && { zxid: formatHex(zxid) }) })
  const files = await saveZookeeperFiles(convertedCopy.files, scratchFolder)
  const rebuildResult = await rebuildAndVerifyZookeeperTree(files, { fuzzEnd: zxid })
  if (rebuildResult.claim === 'none') throw new OperationError(rebuildResult.reason)
  if (clusterId !== undefined) await requireClusterZnodes(rebuildResult.state, clusterId)
  return { files, fuzzEnd: zxid, zxid, transactions: 0, znodes }
}

function assertAsInManifest(claimed: ObjectContentFields, replayedFields: Readonly<Record<string, unknown>>): void {
  for (const [field, value] of Object.entries(replayedFields)) {
    if (field in claimed && claimed[field] !== value)
      throw new OperationError(`${field}: the manifest says ${String(claimed[field])}, replayed it is ${String(value)}`)
  }
}

async function snapshotFacts(files: UnpackedFiles, snapshotFileName: string): Promise<object> {
  const [snapshotFile] = parseDataFileNames([snapshotFileName]).snapshots
  if (!snapshotFile) return {}
  const { seal } = await checkSnapshot(decompressSnapshot(files.open(snapshotFileName), snapshotFile.compression))
  return { snapshotZxid: formatHex(snapshotFile.zxid), znodesInSnapshot: seal.znodes }
}

async function requireClusterZnodes(dataTree: DataTree, clusterId: string): Promise<void> {
  const missingZnodes = new Set<string>(requiredZnodes)
  for await (const [znodeKey, { data }] of dataTree.znodes()) {
    if (!missingZnodes.delete(znodeKey) || znodeKey !== '/cluster-id') continue
    const actualId = data?.toString('utf8').trim() ?? ''
    if (actualId !== clusterId)
      throw new OperationError(`/cluster-id in it is ${actualId}, the backup is of ${clusterId}`)
  }
  if (missingZnodes.size > 0) throw new OperationError(`there is no ${[...missingZnodes].join(', no ')} in it`)
}
