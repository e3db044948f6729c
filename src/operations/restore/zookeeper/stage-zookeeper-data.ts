// Builds ZooKeeper's data files from a backup, and stages them next to the data of every master.

import { openBackupObjectPinnedByDigest } from '../../../backup/read/open-pinned-object.ts'
import { OperationError } from '../../../base/errors.ts'
import { formatBytes } from '../../../base/text/format.ts'
import { ScriptFailedError } from '../../../clients/ssh/errors.ts'
import { oncePerContext } from '../../../cluster/context/cache.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getZookeeperServerSettings } from '../../../cluster/context/kind.ts'
import type { StepContext } from '../../../engine/ports.ts'
import { maxZxid } from '../../../formats/zookeeper/choose-files.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import type { DataTree } from '../../../formats/zookeeper/data-tree.ts'
import { type InspectedZookeeperState, rebuildAndVerifyZookeeperTree } from '../../../formats/zookeeper/inspect.ts'
import { openZookeeperArchive } from '../../../formats/zookeeper/open-archive.ts'
import {
  encodeRestoreSnapshot,
  getRestoreSnapshotFileName,
  type RestoreSnapshotOptions,
} from '../../../formats/zookeeper/restore-snapshot.ts'
import { pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import type { Action, ActionOf, ZookeeperImageAction } from '../../../plan/actions.ts'
import type { NodeName } from '../../../plan/types.ts'
import { bytesToStream } from '../../../store/bytes.ts'
import { toEditedCounters, toEditedZnodeData } from '../applications/edits.ts'
import { readHighestEpochScript } from '../swap/scripts.ts'
import {
  type DataStagingRequest,
  type FileToStage,
  probeStagedDataOnMasters,
  stageDataOnMasters,
} from '../swap/stage-data.ts'
import { buildKeptTree, readKeptCopy } from './kept-data.ts'
import { buildLockZnodesForRestoredData } from './lock-znodes.ts'

/**
 * The number of epochs to add to the highest known one, as a margin for leader elections that may still happen before
 * the new data is in place.
 */
const spareEpochs = 256n
/** The highest epoch that a server's files may have. A zxid is a signed 64-bit number whose upper half is the epoch. */
const maxEpoch = 2n ** 31n - spareEpochs

const getPlannedTrees = oncePerContext(() => new Map<string, InspectedZookeeperState>())

/** Saves the run from reading and verifying the backup again, if the same process has planned it. */
export function keepTreeForStaging(
  ctx: ClusterContext,
  action: ZookeeperImageAction,
  tree: InspectedZookeeperState,
): void {
  for (const { state } of getPlannedTrees(ctx).values()) state.close()
  getPlannedTrees(ctx).clear()
  getPlannedTrees(ctx).set(identifyImage(action).image, tree)
}

export const isZookeeperImageAction = (action: Action): action is ZookeeperImageAction =>
  action.type === 'stage-zookeeper-image' || action.type === 'stage-kept-zookeeper'

export const stageZookeeperImageHandler: ActionHandler<ZookeeperImageAction['type']> = {
  probe: (action, ctx, stepContext) => probeStagedDataOnMasters(ctx, identifyImage(action), stepContext),

  async perform(action, ctx, stepContext) {
    const target = identifyImage(action)
    const plannedTree = getPlannedTrees(ctx).get(target.image)
    getPlannedTrees(ctx).clear()
    const tree = await (action.type === 'stage-zookeeper-image'
      ? readTreeOfBackup(ctx, action, plannedTree)
      : (plannedTree ?? readKeptTree(ctx, action, stepContext.signal)))
    using _dataTree = tree.state
    return await stageZookeeperTree(ctx, { ...action, ...target }, tree, stepContext)
  },
}

async function readTreeOfBackup(
  ctx: ClusterContext,
  { source, at, fuzzEnd }: ActionOf<'stage-zookeeper-image'>,
  plannedTree: InspectedZookeeperState | undefined,
): Promise<InspectedZookeeperState> {
  const { plain: openPlain } = await openBackupObjectPinnedByDigest(ctx, source)
  const rebuilt =
    plannedTree ??
    (await rebuildAndVerifyZookeeperTree(await openZookeeperArchive(openPlain), {
      upTo: BigInt(at),
      fuzzEnd: fuzzEnd === null ? undefined : BigInt(fuzzEnd),
    }))
  if (rebuilt.claim === 'exact') return rebuilt
  const proofFailure = rebuilt.claim === 'none' ? rebuilt.reason : `only the state at ${formatHex(rebuilt.zxid)} is`
  throw new OperationError(`the state at ${at} can't be proven from ${source.backup}: ${proofFailure}`)
}

async function readKeptTree(
  ctx: ClusterContext,
  { source, marks }: ActionOf<'stage-kept-zookeeper'>,
  signal: AbortSignal,
): Promise<InspectedZookeeperState> {
  const copy = await readKeptCopy(ctx, source, marks, signal)
  if (copy.sha256 === source.sha256) return buildKeptTree(copy)
  copy.files.close?.()
  throw new OperationError(`the data that run ${source.run} has kept on ${source.node} has changed since the plan`)
}

type StagingOptions = Pick<DataStagingRequest, 'masters' | 'room' | 'image'> &
  Partial<Pick<ActionOf<'stage-zookeeper-image'>, 'marks' | 'config' | 'leaveOut' | 'edits'>>

/** Stages one snapshot of the tree on every master, and returns the step's evidence. */
export async function stageZookeeperTree(
  ctx: ClusterContext,
  stagingOptions: StagingOptions,
  { state, zxid }: InspectedZookeeperState,
  stepContext: StepContext,
): Promise<string> {
  const { masters, room, image, marks: supportedKinds = 'none', config, leaveOut = [], edits } = stagingOptions
  const highestMasterEpochs = await Promise.all(masters.map(node => readHighestEpoch(ctx, node)))
  const epoch = [zxid >> 32n, ...highestMasterEpochs].reduce(maxZxid) + spareEpochs
  const lockZnodes = await buildLockZnodesForRestoredData(ctx, stepContext)
  const files = imageFiles(state, {
    epoch,
    addedZnodes: lockZnodes,
    now: Date.now(),
    supportedKinds,
    excludedPaths: [...leaveOut, ...(edits?.leaveOut ?? [])].map(pathToByteString),
    dataByPath: toEditedZnodeData(edits),
    counterByPath: toEditedCounters(edits),
    ...(config && { zkConfigData: Buffer.from(config.join('\n')) }),
  })
  const bytes = await stageDataOnMasters(ctx, { what: 'zookeeper', masters, image, room, epoch }, files, stepContext)
  return `${formatBytes(bytes)} on ${masters.join(', ')}: the state at ${formatHex(zxid)}, as epoch ${epoch}`
}

const identifyImage = ({ masters, source, at }: ZookeeperImageAction) =>
  ({ what: 'zookeeper', masters, image: `${source.sha256}@${at}` }) as const

/**
 * Returns the highest epoch in a master's ZooKeeper files. The restored data needs a higher one, because clients refuse
 * a server with a lower epoch.
 */
async function readHighestEpoch(ctx: ClusterContext, node: NodeName): Promise<bigint> {
  const host = await ctx.hosts.host(node)
  const serverSettings = getZookeeperServerSettings(ctx, node)
  const dataDirs = { snapshots: `${serverSettings.dataDir}/version-2`, logs: `${serverSettings.dataLogDir}/version-2` }
  const { exit, stdout, stderr } = await host.run(readHighestEpochScript, {
    purpose: 'reading its epochs',
    runAs: serverSettings,
    variables: dataDirs,
    timeoutMs: 30_000,
  })
  if (exit !== 0 || !/^\d+\n$/.test(stdout))
    throw new ScriptFailedError(node, exit, stderr || stdout, 'reading its epochs')
  const epoch = BigInt(stdout.trim())
  if (epoch < maxEpoch) return epoch
  throw new OperationError(`ZooKeeper's files of ${node} are named after epoch ${epoch}, which no ensemble reaches`)
}

async function* imageFiles(tree: DataTree, snapshotOptions: RestoreSnapshotOptions): AsyncGenerator<FileToStage> {
  const { epoch } = snapshotOptions
  yield {
    path: `snapshot/${getRestoreSnapshotFileName(epoch)}`,
    bytes: encodeRestoreSnapshot(tree, snapshotOptions),
  }
  // Write the epoch files too: a server whose newest zxid has a later epoch doesn't start (apache/zookeeper
  // QuorumPeer).
  for (const epochFileName of ['acceptedEpoch', 'currentEpoch'])
    yield { path: `snapshot/${epochFileName}`, bytes: bytesToStream(Buffer.from(String(epoch))) }
}
