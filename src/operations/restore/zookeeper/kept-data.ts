// Reads the data that a restore of all of ZooKeeper has set aside. The server's user can write there, so it is decoded
// and verified like a backup, and never moved back as it is.

import { hash } from 'node:crypto'
import { decodeWhileCopying } from '../../../backup/objects/object-source.ts'
import { OperationError } from '../../../base/errors.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { maxHeldBytes, sameData } from '../../../cluster/discovery/zookeeper/member-trees.ts'
import { streamZookeeperHotCopy } from '../../../cluster/discovery/zookeeper/zookeeper-copy.ts'
import { getEpoch } from '../../../formats/zookeeper/choose-files.ts'
import { formatDamageNotes } from '../../../formats/zookeeper/damage.ts'
import type { ZookeeperDataFiles } from '../../../formats/zookeeper/data-files.ts'
import type { DataTree } from '../../../formats/zookeeper/data-tree.ts'
import { decodeZookeeperArchive } from '../../../formats/zookeeper/decode-archive.ts'
import type { EpochJump } from '../../../formats/zookeeper/follow-logs.ts'
import { type InspectedZookeeperState, rebuildAndVerifyZookeeperTree } from '../../../formats/zookeeper/inspect.ts'
import { spillZookeeperArchive } from '../../../formats/zookeeper/open-archive.ts'
import { fingerprintTree } from '../../../formats/zookeeper/znode-digest.ts'
import type { LargestZnode } from '../../../formats/zookeeper/znode-sizes.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { NodeName } from '../../../plan/types.ts'
import { readStreamToBuffer } from '../../../store/bytes.ts'
import { getSwapDataFolder, resolveSwappedServiceAndFolders } from '../swap/swap-targets.ts'

export class DamagedCopyError extends OperationError {}

export interface KeptCopy {
  readonly node: NodeName
  readonly files: ZookeeperDataFiles
  /** That of the last leader which the server has followed. 0 for a single server. */
  readonly epoch: bigint
  readonly zxid: bigint
  /** When its last transaction was made, if its logs have one. */
  readonly lastTimeMs: number | undefined
  readonly epochJumps: readonly EpochJump[]
  /** Of each epoch, the highest zxid that it shows. */
  readonly seenZxids: readonly bigint[]
  /** Is the same for the same znodes. */
  readonly sha256: string
  readonly largestZnode: LargestZnode
}

/**
 * @param marks what the servers supported then. Only 3.4, which has none, runs without a snapshot
 * @throws DamagedCopyError; NodeError, also if the copy is missing
 */
export async function readKeptCopy(
  ctx: ClusterContext,
  { run, node }: { readonly run: string; readonly node: NodeName },
  marks: ActionOf<'stage-zookeeper-image'>['marks'],
  signal?: AbortSignal,
): Promise<KeptCopy> {
  const target = await resolveSwappedServiceAndFolders(ctx, node, 'zookeeper')
  const [keptSnapshots = '', keptLogs = keptSnapshots] = target.folders.map(
    ({ name, root = target.root }) => `${getSwapDataFolder('zookeeper', run, { ...target, root })}/old/${name}`,
  )
  const { stream, result } = decodeWhileCopying(
    await streamZookeeperHotCopy(ctx, node, {
      signal,
      anyEpoch: marks === 'none',
      keptFolders: { keptSnapshots, keptLogs },
    }),
    tarStream => decodeZookeeperArchive(tarStream, { fuzzEnd: 'at rest' }),
  )
  const files = await spillZookeeperArchive(stream, maxHeldBytes / ctx.file.masters.length)
  try {
    const { exactAt: zxid, notes, largestZnode, epochJumps } = result()
    if (zxid === undefined) throw new DamagedCopyError(`its files are incomplete: ${formatDamageNotes(notes)}`)
    using tree = (await buildKeptTree({ files: { ...files, close() {} }, zxid })).state
    const sha256 = hash('sha256', await fingerprintTree(tree, sameData))
    const seenZxids = await listSeenZxids(tree, [...epochJumps.map(({ from }) => from), zxid])
    const { lastTimeMs } = tree
    return {
      node,
      files,
      zxid,
      largestZnode,
      epoch: await readEpoch(files),
      sha256,
      lastTimeMs,
      epochJumps,
      seenZxids,
    }
  } catch (error) {
    files.close?.()
    throw error
  }
}

/** @throws DamagedCopyError if the files make a wrong tree */
export async function buildKeptTree({
  files,
  zxid,
}: Pick<KeptCopy, 'files' | 'zxid'>): Promise<InspectedZookeeperState> {
  const tree = await rebuildAndVerifyZookeeperTree(files, { upTo: zxid, fuzzEnd: zxid })
  if (tree.claim === 'exact') return tree
  throw new DamagedCopyError(formatDamageNotes(tree.notes))
}

async function readEpoch(files: ZookeeperDataFiles): Promise<bigint> {
  const name = files.names.find(fileName => fileName.endsWith('/currentEpoch'))
  const text = name === undefined ? '0' : (await readStreamToBuffer(files.open(name), 64)).toString().trim()
  if (/^\d{1,10}$/.test(text)) return BigInt(text)
  throw new DamagedCopyError('its currentEpoch holds no number')
}

/** A znode's stat names the transactions that have made it, also those that only a snapshot holds. */
async function listSeenZxids(tree: DataTree, zxidsOfLogs: readonly bigint[]): Promise<readonly bigint[]> {
  const highestByEpoch = new Map<bigint, bigint>()
  const see = (zxid: bigint) => {
    if (zxid > (highestByEpoch.get(getEpoch(zxid)) ?? 0n)) highestByEpoch.set(getEpoch(zxid), zxid)
  }
  zxidsOfLogs.forEach(see)
  for await (const batch of tree.parentsFirst(() => false))
    for (const [, { czxid, mzxid, pzxid }] of batch) [czxid, mzxid, pzxid].forEach(see)
  return [...highestByEpoch.values()]
}
