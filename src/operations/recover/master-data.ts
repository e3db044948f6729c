// Reads the data on a master's disk: for the plan, and from the copy that the run saves once the master is stopped.

import { maxEtcdSnapshotBytes } from '../../backup/objects/etcd.ts'
import { OperationError } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { type ServiceDataLocation, wrapScriptAsUser } from '../../clients/ssh/other-user.ts'
import { escapeUnitName } from '../../clients/ssh/step-name.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { etcdDataLocation, zookeeperDataLocation } from '../../cluster/dcos/service-data.ts'
import { findMesosMasterDataLocation } from '../../cluster/discovery/mesos/mesos-data.ts'
import { buildLogCopyScript } from '../../formats/replicated-log/hot-copy.ts'
import { parseDataFileNames } from '../../formats/zookeeper/choose-files.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import type { ZookeeperDataFiles } from '../../formats/zookeeper/data-files.ts'
import { zookeeperCopyScript } from '../../formats/zookeeper/hot-copy.ts'
import { type InspectedZookeeperState, rebuildAndVerifyZookeeperTree } from '../../formats/zookeeper/inspect.ts'
import { dcosctlZnodePath } from '../../formats/zookeeper/znode-path.ts'
import type { RestoredDataKind } from '../../plan/actions/restore.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import { readStreamToBuffer } from '../../store/bytes.ts'
import { handleWithNodeScript } from './node-steps.ts'

export const etcdDatabaseFile = `${etcdDataLocation.root}/default.etcd/member/snap/db`

const idleTimeoutMs = 60_000

/** Returns the script that prints one kind of data, and the folder whose user runs it. */
async function getCopyScript(
  ctx: ClusterContext,
  node: NodeName,
  kind: RestoredDataKind,
): Promise<{ readonly location: ServiceDataLocation; readonly script: string }> {
  // With root as the owner, a script runs as whoever can write to the folder. That works for an old disk in a new
  // machine, too, which has neither the unit nor its user.
  const asFolderWriter = (dataLocation: ServiceDataLocation, copyScript: string) => ({
    location: { ...dataLocation, owner: 'root' },
    script: copyScript,
  })
  if (kind === 'zookeeper')
    return asFolderWriter(
      zookeeperDataLocation,
      withVariables(zookeeperCopyScript, { root: zookeeperDataLocation.root, anyEpoch: 'yes' }),
    )
  if (kind === 'etcd') return asFolderWriter(etcdDataLocation, withVariables('cat "$file"', { file: etcdDatabaseFile }))
  const mesosLocation = await findMesosMasterDataLocation(ctx, node)
  return asFolderWriter(mesosLocation, buildLogCopyScript(mesosLocation, { timeoutSeconds: 600 }))
}

/** Streams a master's data: a tar of ZooKeeper's files or of the replicated logs, or etcd's database. */
export async function* streamMasterData(
  ctx: ClusterContext,
  node: NodeName,
  dataKind: RestoredDataKind,
): AsyncGenerator<Uint8Array> {
  const { location, script } = await getCopyScript(ctx, node, dataKind)
  const host = await ctx.hosts.host(node)
  yield* await host.stream(script, { isLarge: true, purpose: 'reading its data', runAs: location, idleTimeoutMs })
}

const getSavedDataFolder = (runId: string): string => `${dcosctlDataDirOnNode}/${escapeUnitName(runId)}/saved`

const savedFileNames: { readonly [W in RestoredDataKind]: string } = {
  zookeeper: 'zookeeper.tar',
  'replicated-log': 'replicated-logs.tar',
  etcd: 'etcd.db',
}

/** Streams the data that `save-master-data` of this run saved. */
export async function* streamSavedData(
  ctx: ClusterContext,
  node: NodeName,
  dataKind: RestoredDataKind,
  runId: string,
): AsyncGenerator<Uint8Array> {
  const args = [`${getSavedDataFolder(runId)}/${savedFileNames[dataKind]}`]
  const host = await ctx.hosts.host(node)
  yield* await host.stream('cat "$1"', {
    isLarge: true,
    purpose: 'reading its saved data',
    runAs: 'root',
    args,
    idleTimeoutMs,
  })
}

async function buildSaveScript(
  { node, kinds }: ActionOf<'save-master-data'>,
  ctx: ClusterContext,
  runId: string,
): Promise<string> {
  const buildCopyScript = async (dataKind: RestoredDataKind) => {
    if (!kinds.includes(dataKind)) return ''
    const { location, script } = await getCopyScript(ctx, node, dataKind)
    return wrapScriptAsUser(location, script)
  }
  return withVariables(readScript(import.meta, 'scripts/save-data.sh'), {
    saved: getSavedDataFolder(runId),
    zookeeperScript: await buildCopyScript('zookeeper'),
    logsScript: await buildCopyScript('replicated-log'),
    etcdScript: await buildCopyScript('etcd'),
  })
}

export const saveMasterDataHandler: ActionHandler<'save-master-data'> = handleWithNodeScript(buildSaveScript)

/**
 * Returns the state in a snapshot that an abandoned recovery has put in place, and on which no server has started. No log
 * can prove it, but none is needed: dcosctl wrote it whole, with its own znode at the snapshot's zxid.
 */
async function readUnstartedTree(dataFiles: ZookeeperDataFiles): Promise<InspectedZookeeperState | undefined> {
  const { snapshots, logs } = parseDataFileNames(dataFiles.names)
  const snapshotZxid = snapshots.at(-1)?.zxid
  if (logs.length > 0 || snapshotZxid === undefined || snapshotZxid % 2n ** 32n !== 0n) return undefined
  const tree = await rebuildAndVerifyZookeeperTree(dataFiles, { fuzzEnd: snapshotZxid })
  if (tree.claim !== 'exact') return undefined
  for await (const znodeBatch of tree.state.parentsFirst())
    if (znodeBatch.some(([znodeKey, { czxid }]) => znodeKey === dcosctlZnodePath && czxid === snapshotZxid)) return tree
  return undefined
}

/** @throws OperationError unless the files give an exact state up to their last transaction */
export async function readExactTree(dataFiles: ZookeeperDataFiles): Promise<InspectedZookeeperState> {
  const tree = (await readUnstartedTree(dataFiles)) ?? (await rebuildAndVerifyZookeeperTree(dataFiles))
  if (tree.claim === 'exact') return tree
  throw new OperationError(tree.claim === 'none' ? tree.reason : `its files are damaged after ${formatHex(tree.zxid)}`)
}

export const readEtcdDatabase = (databaseStream: AsyncIterable<Uint8Array>): Promise<Buffer> =>
  readStreamToBuffer(databaseStream, maxEtcdSnapshotBytes)
