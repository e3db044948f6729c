// Stages a new etcd member on each master, from one snapshot. It needs neither a running etcd, nor DNS, nor ZooKeeper.

import { readSnapshotFromEtcdArchive } from '../../../backup/objects/etcd.ts'
import { openBackupObjectPinnedByDigest } from '../../../backup/read/open-pinned-object.ts'
import { OperationError } from '../../../base/errors.ts'
import { readScript, withVariables } from '../../../base/shell/script.ts'
import { formatCount } from '../../../base/text/format.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { uploadInChunks } from '../../../cluster/context/upload-chunks.ts'
import { etcdctlPath } from '../../../cluster/dcos/programs.ts'
import type { StepContext } from '../../../engine/ports.ts'
import { computeEtcdClusterId } from '../../../formats/etcd/cluster-id.ts'
import { summarizeEtcdSnapshot } from '../../../formats/etcd/snapshot.ts'
import type { PinnedBackupObject } from '../../../plan/actions/backup.ts'
import type { NodeName } from '../../../plan/types.ts'
import { bytesToStream } from '../../../store/bytes.ts'
import { runOnEachMaster, runSwapScript } from '../swap/masters.ts'
import { buildStagedDataScript, prepareStagingFolderScript } from '../swap/scripts.ts'
import { type DataStagingRequest, probeStagedDataOnMasters } from '../swap/stage-data.ts'
import { getDefaultSwappedServiceAndFolders, getSwapDataFolder } from '../swap/swap-targets.ts'

/** Returns the bytes of the database to restore, with or without the trailing digest. */
export async function readEtcdSource(ctx: ClusterContext, etcdBackupObject: PinnedBackupObject): Promise<Buffer> {
  const { plain: openPlain } = await openBackupObjectPinnedByDigest(ctx, etcdBackupObject)
  return readSnapshotFromEtcdArchive(openPlain())
}

const buildMemberScript = readScript(import.meta, 'scripts/build-member.sh')

/** Peers talk TLS in open DC/OS too (dcos/dcos packages/etcd/extra/systemd/etcd.sh). */
function describeMember({ file }: ClusterContext, node: NodeName): { readonly name: string; readonly peerUrl: string } {
  const masterAddress = file.masters.find(({ name }) => name === node)?.address
  if (masterAddress === undefined) throw new OperationError(`${node} is no master in the cluster file`)
  return { name: `etcd-${masterAddress}`, peerUrl: `https://${masterAddress}:2380` }
}

export const stageEtcdImageHandler: ActionHandler<'stage-etcd-image'> = {
  probe: ({ masters, source }, ctx, stepContext) =>
    probeStagedDataOnMasters(ctx, { what: 'etcd', masters, image: source.sha256 }, stepContext),

  perform: async ({ masters, source, room }, ctx, stepContext) =>
    stageEtcdSnapshot(ctx, { masters, room, image: source.sha256 }, await readEtcdSource(ctx, source), stepContext),
}

/** Builds a member from the snapshot on every master, and returns the step's evidence. */
export async function stageEtcdSnapshot(
  ctx: ClusterContext,
  { masters, room: requiredKib, image: imageId }: Pick<DataStagingRequest, 'masters' | 'room' | 'image'>,
  snapshotBytes: Buffer,
  stepContext: StepContext,
): Promise<string> {
  const { revision, keys, hasDigest } = summarizeEtcdSnapshot(snapshotBytes)
  const etcdMembers = masters.map(node => describeMember(ctx, node))
  const initialClusterFlag = etcdMembers.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',')
  // A token of its own gives the restored cluster a new id, so that members with the old data can never join it.
  const clusterToken = `dcosctl-${stepContext.run}`
  const peerUrls = etcdMembers.map(({ peerUrl }) => peerUrl)
  const newEtcdClusterId = computeEtcdClusterId(peerUrls, clusterToken)
  await runOnEachMaster(masters, node =>
    runSwapScript(ctx, node, 'etcd', stepContext, prepareStagingFolderScript, { requiredKib }),
  )
  const stagingFolder = getSwapDataFolder('etcd', stepContext.run)
  const snapshotPath = `${stagingFolder}/snapshot.db`
  const runAs = getDefaultSwappedServiceAndFolders('etcd')
  const uploadTargets = masters.map(node => ({ host: () => ctx.hosts.host(node), runAs, path: snapshotPath }))
  const uploadResult = await uploadInChunks(uploadTargets, bytesToStream(snapshotBytes), stepContext.signal)
  const stagedDataMarker = `image=${imageId} epoch=none bytes=${uploadResult.bytes} cluster=${newEtcdClusterId} revision=${revision} keys=${keys.size}`
  await runOnEachMaster(masters, node => {
    const { name, peerUrl } = describeMember(ctx, node)
    const filledMemberScript = withVariables(buildMemberScript, {
      folder: stagingFolder,
      etcdctl: etcdctlPath,
      sha256: uploadResult.sha256,
      members: initialClusterFlag,
      name,
      peerUrl,
      clusterToken,
      lacksOwnDigest: String(!hasDigest),
    })
    return runSwapScript(ctx, node, 'etcd', stepContext, buildStagedDataScript, {
      buildScript: filledMemberScript,
      description: stagedDataMarker,
    })
  })
  return `${formatCount(keys.size, 'key')} at revision ${revision}, on ${masters.join(', ')}`
}

/** Returns what the restored etcd must serve, from the description that staging left on a master. */
export function parseStagedEtcd(
  stagedDataMarker: string,
): { readonly clusterId: string; readonly revision: number; readonly keys: number } | undefined {
  const [, clusterId, revisionText, keyCount] = / cluster=(\d+) revision=(\d+) keys=(\d+)$/.exec(stagedDataMarker) ?? []
  return clusterId === undefined ? undefined : { clusterId, revision: Number(revisionText), keys: Number(keyCount) }
}
