// Checks whether backups would survive the loss of the cluster, or an accidental deletion.

import { statfs } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore, getStoreSettings, listStoreNames } from '../../cluster/context/stores.ts'
import type { CheckVerdict } from '../../plan/types.ts'
import { getHungMountGuard } from '../../store/directory-timeout.ts'

/** Magic numbers of remote file systems (linux/magic.h): NFS, SMB, CIFS, Ceph, AFS, and FUSE (usually remote). */
const remoteFilesystemTypes: readonly number[] = [0x6969, 0xfe534d42, 0xff534d42, 0x00c36400, 0x5346414f, 0x65735546]

type LocationAssessment = Pick<CheckVerdict, 'saw' | 'remedy'>

/**
 * Describes how safe the stores are, with a suggestion unless at least one is safe.
 * @throws DcosctlError if there is no store; StoreError if one does not answer
 */
export async function assessBackupStoreSafety(ctx: ClusterContext): Promise<LocationAssessment> {
  const assessments = await Promise.all(listStoreNames(ctx).map(name => assessStore(getContextForStore(ctx, name))))
  const joinedDescriptions = assessments.map(assessment => assessment.saw).join('; ')
  const remedy = assessments.some(assessment => assessment.remedy === undefined) ? undefined : assessments[0]?.remedy
  return remedy === undefined ? { saw: joinedDescriptions } : { saw: joinedDescriptions, remedy }
}

async function assessStore(ctx: ClusterContext): Promise<LocationAssessment> {
  const store = await ctx.store()
  const { nodes: settingsByAddress } = ctx.file
  const storeSettings = getStoreSettings(ctx)
  if (storeSettings && 's3' in storeSettings) {
    const versionState = await store.staysAfterRemoval()
    if (versionState?.isSuspended)
      return { saw: `versioning of ${store.where} is suspended`, remedy: 'switch on versioning for the bucket' }
    if (versionState && storeSettings.s3.objectLock)
      return { saw: `${store.where} keeps locked versions of what is deleted (Object Lock)` }
    if (versionState?.keepsAllVersions) return { saw: `${store.where} keeps versions of what is deleted` }
    if (versionState) return { saw: versionState.message, remedy: 'allow s3:GetBucketVersioning to the key of dcosctl' }
    return { saw: `${store.where} keeps no versions`, remedy: 'switch on versioning for the bucket' }
  }
  for await (const _ of store.list(`${ctx.file.cluster.name}/`)) break // Start a listing only to test the store: it fails if the directory is gone.
  const localAddresses = Object.values(networkInterfaces()).flatMap(interfaceAddresses =>
    (interfaceAddresses ?? []).map(({ address }) => address),
  )
  const nodeAddresses = [...[...ctx.nodes.values()].map(({ address }) => address), ...Object.keys(settingsByAddress)]
  const isThisHostClusterNode = nodeAddresses.some(nodeAddress => localAddresses.includes(nodeAddress))
  if (!isThisHostClusterNode) return { saw: `${store.where} is on no node of the cluster` }
  const { type: filesystemType } = await getHungMountGuard(store.where)(() => statfs(store.where))
  if (remoteFilesystemTypes.includes(filesystemType)) return { saw: `${store.where} is on a share` }
  return { saw: `${store.where} is on a node of the cluster`, remedy: 'keep backups in a bucket or on a share' }
}
