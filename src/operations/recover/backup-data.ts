// Reads from a backup the data, the list of tasks and the masters' own files, before anything is changed.

import { z } from 'zod'
import { openBackupObjectPinnedByDigest } from '../../backup/read/open-pinned-object.ts'
import { pinBackupObjectsOfKind, pinFirstBackupObjectOfKind } from '../../backup/read/pinned-object.ts'
import { readBackupJson } from '../../backup/read/read-backup-json.ts'
import { DcosctlError, ignoreMissing, OperationError, refusedError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { type InstalledDcos, parseInstalledDcos } from '../../cluster/dcos/installed-dcos.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { openZookeeperArchive } from '../../formats/zookeeper/open-archive.ts'
import type { PinnedBackupObject } from '../../plan/actions/backup.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ObjectContent, ObjectContentOfKind } from '../../store/content.ts'
import { hasObjectKind, type Manifest } from '../../store/manifest.ts'
import { collectApplicationZnodes } from '../restore/applications/read-znodes.ts'
import type { ApplicationZnodeCollector } from '../restore/applications/znodes.ts'
import { readEtcdSource } from '../restore/etcd/stage-etcd-data.ts'
import { summarizeBackedUpIam } from '../restore/iam/dumps.ts'
import { findBestLogCopy } from '../restore/replicated-log/plan-replicated-log.ts'
import { loadTrustedBackup } from '../restore/trusted-backup.ts'
import { readExactBackupState } from '../restore/zookeeper/plan-zookeeper.ts'
import {
  describeEtcd,
  describeLogs,
  describeZookeeper,
  type LogsDescription,
  type SizedData,
  type ZookeeperDescription,
} from './describe-data.ts'
import { type MasterArchive, readMasterArchive } from './restore-master-files.ts'

export interface BackupAccess {
  readonly identity: string | undefined
  /** The names of objects to do without. */
  readonly damaged: ReadonlySet<string>
}

interface Pinned<D> {
  readonly source: PinnedBackupObject
  readonly data: D
}

export interface BackupData {
  readonly zookeeper: Pinned<ZookeeperDescription> & { readonly content: ObjectContentOfKind<'zookeeper-files'> }
  readonly logs: Pinned<LogsDescription>
  readonly etcd: Pinned<SizedData> | undefined
  readonly iam: PinnedBackupObject | undefined
  /** The ids of the tasks that ran. Empty if the backup lacks Mesos' state. */
  readonly tasks: ReadonlySet<string>
  /** Those of the newest backup, if that is another. They name the agents that have joined since. */
  readonly laterLogs?: LogsDescription | undefined
}

const stateSchema = z.object({
  frameworks: z.array(z.object({ tasks: z.array(z.object({ id: z.string() })).default([]) })),
})

/** Reads every byte that the run will need, so that damage shows now. @throws DcosctlError REFUSED, StoreError */
export async function readBackupData(
  ctx: ClusterContext,
  manifest: Manifest,
  { identity, damaged: damagedNames }: BackupAccess,
): Promise<BackupData & { readonly applications: ApplicationZnodeCollector }> {
  const { where: storeLocation } = await ctx.store()
  const pinObjectIfIntact = (objectKind: ObjectContent['kind']) =>
    manifest.objects.some(object => hasObjectKind(object, objectKind) && !damagedNames.has(object.name))
      ? pinFirstBackupObjectOfKind(storeLocation, manifest, objectKind, { identity }).source
      : undefined
  const { source, object } = pinFirstBackupObjectOfKind(storeLocation, manifest, 'zookeeper-files', { identity })
  const { content } = object
  const zookeeperFiles = await openZookeeperArchive((await openBackupObjectPinnedByDigest(ctx, source)).plain)
  const zxidBounds = { zxid: BigInt(content.exactAt), fuzzEnd: BigInt(content.fuzzEnd) }
  const exactZookeeperState = await readExactBackupState(zookeeperFiles, zxidBounds, source)
  const zookeeperDescription = await describeZookeeper(exactZookeeperState)
  if (zookeeperDescription.clusterId !== ctx.file.cluster.id)
    throw refusedError(
      `ZooKeeper in ${manifest.backup} has the cluster id ${zookeeperDescription.clusterId ?? 'none'}, not ${ctx.file.cluster.id}: it had lost its data already.`,
      suggest`choose an earlier backup:  dcosctl backup list`,
    )
  const bestReplicatedLogCopy = await findBestLogCopy(ctx, manifest, { identity })
  const etcdSource = pinObjectIfIntact('etcd')
  const iamSource = pinObjectIfIntact('iam-database')
  const mesosStateSource = pinObjectIfIntact('mesos-state')
  if (iamSource) await summarizeBackedUpIam(ctx, iamSource)
  const frameworks = mesosStateSource ? stateSchema.parse(await readBackupJson(ctx, mesosStateSource)).frameworks : []
  return {
    zookeeper: { source, content, data: zookeeperDescription },
    applications: await collectApplicationZnodes(exactZookeeperState.state),
    logs: { source: bestReplicatedLogCopy.source, data: describeLogs(bestReplicatedLogCopy.preparedLogs) },
    etcd: etcdSource && { source: etcdSource, data: describeEtcd(await readEtcdSource(ctx, etcdSource)) },
    iam: iamSource,
    tasks: new Set(frameworks.flatMap(({ tasks }) => tasks.map(({ id }) => id))),
    laterLogs: await ignoreMissing(readLaterLogs(ctx, manifest, identity), isFaultOfBackup),
  }
}

/** Damage in a later backup may be the reason for an earlier one, and must not stop a recovery. */
const isFaultOfBackup = (error: unknown): boolean => error instanceof DcosctlError || error instanceof OperationError

async function readLaterLogs(ctx: ClusterContext, manifest: Manifest, identity: string | undefined) {
  for await (const entry of (await getBackupCatalog(ctx)).newestFirst()) {
    if (entry.backup <= manifest.backup) break
    const later = await ignoreMissing(
      loadTrustedBackup(ctx, entry.backup, []).then(trusted => findBestLogCopy(ctx, trusted.manifest, { identity })),
      isFaultOfBackup,
    )
    if (later) return describeLogs(later.preparedLogs)
  }
  return undefined
}

export interface BackedUpMaster extends Pick<MasterArchive, 'files' | 'skipped'> {
  readonly node: NodeName
  readonly source: PinnedBackupObject
}

/** @throws DcosctlError REFUSED unless all masters in the backup ran the same, known DC/OS */
export async function readBackedUpMasters(
  ctx: ClusterContext,
  manifest: Manifest,
  { identity, damaged: damagedNames }: BackupAccess,
): Promise<{ readonly installation: InstalledDcos; readonly masters: readonly BackedUpMaster[] }> {
  const pinnedNodeFileObjects = pinBackupObjectsOfKind((await ctx.store()).where, manifest, 'node-files', { identity })
  const masters = await Promise.all(
    pinnedNodeFileObjects
      .filter(({ object }) => !damagedNames.has(object.name))
      .map(async ({ source, object }) => {
        const { files, facts, skipped } = await readMasterArchive(
          (await openBackupObjectPinnedByDigest(ctx, source)).plain(),
        )
        return { node: object.content.from, source, files, skipped, installation: parseInstalledDcos(facts) }
      }),
  )
  const installation = masters[0]?.installation
  const matchesFirstMaster = (candidate: InstalledDcos | undefined) =>
    candidate?.version === installation?.version && candidate?.packages === installation?.packages
  if (installation && masters.every(master => matchesFirstMaster(master.installation))) return { installation, masters }
  const masterVersionTexts = masters.map(master => `${master.node} ${master.installation?.version ?? 'an unknown one'}`)
  throw refusedError(
    `The masters in ${manifest.backup} did not run one known version and configuration: ${formatFullList(masterVersionTexts)}.`,
    suggest`choose a backup from before or after that upgrade:  dcosctl backup list`,
  )
}
