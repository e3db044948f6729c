// Checks whether backups would survive the loss of the cluster, or an accidental deletion.

import { statfs } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore, getStoreSettings, listStoreNames } from '../../cluster/context/stores.ts'
import type { CheckVerdict } from '../../plan/types.ts'
import { getHungMountGuard } from '../../store/directory-timeout.ts'

/** Magic numbers of remote file systems (linux/magic.h): NFS, SMB, CIFS, Ceph, AFS, and FUSE (usually remote). */
const remoteFilesystemTypes: readonly number[] = [0x6969, 0xfe534d42, 0xff534d42, 0x00c36400, 0x5346414f, 0x65735546]

type LocationAssessment = Pick<CheckVerdict, 'observed' | 'suggestion'>

/**
 * Describes how safe the stores are, with a suggestion unless at least one is safe.
 * @throws DcosctlError if there is no store; StoreError if one does not answer
 */
export async function assessBackupStoreSafety(ctx: ClusterContext): Promise<LocationAssessment> {
  const assessments = await Promise.all(listStoreNames(ctx).map(name => assessStore(getContextForStore(ctx, name))))
  const joinedDescriptions = assessments.map(assessment => assessment.observed).join('; ')
  const suggestion = assessments.some(assessment => assessment.suggestion === undefined)
    ? undefined
    : assessments[0]?.suggestion
  return suggestion === undefined ? { observed: joinedDescriptions } : { observed: joinedDescriptions, suggestion }
}

async function assessStore(ctx: ClusterContext): Promise<LocationAssessment> {
  const store = await ctx.store()
  const { nodes: settingsByAddress } = ctx.file
  const storeSettings = getStoreSettings(ctx)
  if (storeSettings && 's3' in storeSettings) {
    const versionState = await store.staysAfterRemoval()
    if (versionState?.isSuspended)
      return {
        observed: `versioning of ${store.where} is suspended`,
        suggestion: 'switch on versioning for the bucket',
      }
    if (versionState && storeSettings.s3.objectLock)
      return { observed: `${store.where} keeps locked versions of what is deleted (Object Lock)` }
    if (versionState?.keepsAllVersions) return { observed: `${store.where} keeps versions of what is deleted` }
    if (versionState)
      return { observed: versionState.message, suggestion: 'allow s3:GetBucketVersioning to the key of dcosctl' }
    return { observed: `${store.where} keeps no versions`, suggestion: 'switch on versioning for the bucket' }
  }
  for await (const _ of store.list(`${ctx.file.cluster.name}/`)) break // Start a listing only to test the store: it fails if the directory is gone.
  const localAddresses = Object.values(networkInterfaces()).flatMap(interfaceAddresses =>
    (interfaceAddresses ?? []).map(({ address }) => address),
  )
  const nodeAddresses = [...[...ctx.nodes.values()].map(({ address }) => address), ...Object.keys(settingsByAddress)]
  const isThisHostClusterNode = nodeAddresses.some(nodeAddress => localAddresses.includes(nodeAddress))
  if (!isThisHostClusterNode) return { observed: `${store.where} is on no node of the cluster` }
  const { type: filesystemType } = await getHungMountGuard(store.where)(() => statfs(store.where))
  if (remoteFilesystemTypes.includes(filesystemType)) return { observed: `${store.where} is on a share` }
  return {
    observed: `${store.where} is on a node of the cluster`,
    suggestion: 'keep backups in a bucket or on a share',
  }
}
