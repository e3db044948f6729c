// Opens the ZooKeeper files of a backup in the store, for `inspect zookeeper latest`.

import { loadAgeDecrypter } from '../../cluster/config/identity-file.ts'
import type { BackupStoreContext } from '../../cluster/context/cluster-context.ts'
import type { ClusterKindAdapter } from '../../cluster/context/cluster-kind.ts'
import { getClusterKindAdapter } from '../../cluster/context/kind.ts'
import { getContextForStore } from '../../cluster/context/stores.ts'
import type { ZookeeperDataFiles } from '../../formats/zookeeper/data-files.ts'
import { openZookeeperArchive } from '../../formats/zookeeper/open-archive.ts'
import { hasObjectKind } from '../../store/manifest.ts'
import { readBackupObject } from '../../store/open-object.ts'
import { checkBackupSignature, formatSignatureStatus } from '../../store/signed.ts'
import { convertApiCopyToFiles } from '../objects/api-copy-as-files.ts'
import { loadBackupManifest } from '../read/find-backup.ts'
import { findStoreThatHasBackup } from '../read/locate-backup.ts'
import { pinFirstBackupObjectOfKind } from '../read/pinned-object.ts'

export interface StoredZookeeperFiles {
  readonly backup: string
  readonly clusterKind: ClusterKindAdapter
  readonly fuzzEnd: bigint
  /** Set if the backup was taken through the API. It then has one state, and no transactions. */
  readonly apiCopy?: { readonly isExact: boolean }
  open(): Promise<ZookeeperDataFiles>
}

/** Opens the ZooKeeper files of a stored backup without writing to the local disk. @throws DcosctlError, StoreError */
export async function openStoredZookeeperFiles(
  mainCtx: BackupStoreContext,
  backupName: string,
  identity: string | undefined,
): Promise<StoredZookeeperFiles> {
  const backupAndStoreNames = await findStoreThatHasBackup(mainCtx, backupName)
  const ctx = getContextForStore(mainCtx, backupAndStoreNames.store)
  const store = await ctx.store()
  const manifest = await loadBackupManifest(ctx, backupAndStoreNames.backup)
  const location = { store, cluster: ctx.file.cluster.name, backup: manifest.backup }
  const signature = await checkBackupSignature(store, location.cluster, manifest, await ctx.signing.trusted())
  if (signature.by !== 'trusted')
    ctx.reporter.note(`Warning: ${location.backup} is ${formatSignatureStatus(signature)}.`)
  const zookeeperObjectKind = manifest.objects.some(candidate => hasObjectKind(candidate, 'zookeeper-znodes'))
    ? 'zookeeper-znodes'
    : 'zookeeper-files'
  const { source, object } = pinFirstBackupObjectOfKind(store.where, manifest, zookeeperObjectKind, { identity })
  const decrypt = source.identity === null ? undefined : await loadAgeDecrypter(source.identity)
  const readZkObject = () => readBackupObject(location, object, decrypt)
  const commonFields = { backup: location.backup, clusterKind: getClusterKindAdapter(ctx) }
  if (hasObjectKind(object, 'zookeeper-files'))
    return { ...commonFields, fuzzEnd: BigInt(object.content.fuzzEnd), open: () => openZookeeperArchive(readZkObject) }
  const { files, zxid, claim } = await convertApiCopyToFiles(readZkObject())
  return { ...commonFields, fuzzEnd: zxid, apiCopy: { isExact: claim === 'exact' }, open: async () => files }
}
