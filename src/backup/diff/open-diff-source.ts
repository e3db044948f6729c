// Opens the inputs of `backup diff`: backups, or the live cluster.

import { fetchMarathonInfo } from '../../clients/marathon/marathon.ts'
import { fetchMesosVersion } from '../../clients/mesos/master.ts'
import { getChroot } from '../../cluster/config/connect.ts'
import { loadAgeDecrypter } from '../../cluster/config/identity-file.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../cluster/context/cluster-context.ts'
import type { PlannedBackupObject } from '../../plan/actions/backup.ts'
import { hasObjectKind, type Manifest } from '../../store/manifest.ts'
import { readBackupObject } from '../../store/open-object.ts'
import { getBackupChroot } from '../../store/restorable.ts'
import { checkBackupSignature, formatSignatureStatus } from '../../store/signed.ts'
import type { Store } from '../../store/store.ts'
import { getBackupStrategyForClusterKind } from '../create/backup-strategy.ts'
import { formatWarningLines } from '../create/warnings.ts'
import { openObjectSource } from '../objects/open-and-decode.ts'
import { loadBackupManifest, passOverEmptyBackups } from '../read/find-backup.ts'
import { missingAgeKeyError } from '../read/pinned-object.ts'
import { describeOddMembers } from '../read/restorable-text.ts'
import { comparedObjectKinds, type DiffSource, type DiffSourceObject } from './diff-side.ts'

/**
 * Opens a stored backup as one side of `backup diff`.
 * @throws DcosctlError USAGE if an identity is missing; CHECK_FAILED for another cluster
 */
export async function openBackupDiffSource(
  ctx: ClusterContext,
  store: Store,
  backupName: string,
  ageKeyPath: string | undefined,
): Promise<DiffSource> {
  const { cluster } = ctx.file
  const manifest = await loadBackupManifest(ctx, await passOverEmptyBackups(ctx, backupName))
  const fullBackupName = manifest.backup
  if (manifest.encryption !== 'none' && ageKeyPath === undefined) {
    throw missingAgeKeyError(fullBackupName)
  }
  const signatureStatus = await checkBackupSignature(store, cluster.name, manifest, await ctx.signing.trusted())
  const decrypt = ageKeyPath === undefined ? undefined : await loadAgeDecrypter(ageKeyPath)
  return {
    name: fullBackupName,
    label: `${fullBackupName}, taken ${manifest.finished}`,
    signature: formatSignatureStatus(signatureStatus),
    chroot: getBackupChroot(manifest),
    versionByProduct: versionsIn(manifest),
    objects: manifest.objects
      .map(
        (object): DiffSourceObject => ({
          name: object.name,
          kind: object.content.kind,
          plainBytes: object.plainBytes,
          content: () => object.content,
          open: async () => readBackupObject({ store, cluster: cluster.name, backup: fullBackupName }, object, decrypt),
        }),
      )
      .filter(({ kind }) => comparedObjectKinds.includes(kind)),
  }
}

function versionsIn({ objects }: Manifest): DiffSource['versionByProduct'] {
  const getProductVersion = (objectKind: 'mesos-state' | 'marathon-info') =>
    objects.find(object => hasObjectKind(object, objectKind))?.content.version
  return { Mesos: getProductVersion('mesos-state'), Marathon: getProductVersion('marathon-info') }
}

/**
 * Reads from the live cluster the objects that a backup would copy.
 * @throws DcosctlError REFUSED if the cluster can't be queried
 */
export async function openLiveDiffSource(ctx: ClusterContext, abortSignal: AbortSignal): Promise<DiffSource> {
  const plannedObjects = (await getBackupStrategyForClusterKind(ctx).listLiveObjects(ctx)).filter(({ what: kind }) =>
    comparedObjectKinds.includes(kind),
  )
  const getSourceNode = (objectKind: string) => plannedObjects.find(object => object.what === objectKind)?.from
  const mesosLeaderName = getSourceNode('mesos-registry')
  const marathon = getSourceNode('marathon-groups')
  return {
    name: 'live',
    label: `the cluster now, ${new Date().toISOString()}`,
    chroot: getChroot(ctx.file),
    versionByProduct: {
      Mesos: mesosLeaderName && (await fetchMesosVersion(createNodeServiceHttpClient(ctx, mesosLeaderName, 'mesos'))),
      Marathon: marathon && (await fetchMarathonInfo(createNodeServiceHttpClient(ctx, marathon, 'marathon'))).version,
    },
    objects: plannedObjects.map(object => liveObject(ctx, object, abortSignal)),
  }
}

/** A placeholder for the run id: a comparison is not a run, and keeps no copies on nodes. */
const placeholderRunId = 'diff'

function liveObject(ctx: ClusterContext, plannedObject: PlannedBackupObject, signal: AbortSignal): DiffSourceObject {
  let openedObjectSource: Awaited<ReturnType<typeof openObjectSource>> | undefined
  return {
    name: plannedObject.name,
    sourceNodeCount: 1 + (plannedObject.orElse?.length ?? 0),
    kind: plannedObject.what,
    plainBytes: undefined,
    content() {
      if (!openedObjectSource) throw new Error('the content is known once it was read')
      const content = openedObjectSource.content()
      for (const warning of describeOddMembers([{ content }])) ctx.reporter.note(formatWarningLines(warning))
      return content
    },
    async open() {
      openedObjectSource = await openObjectSource(ctx, plannedObject, signal, placeholderRunId)
      return openedObjectSource.plain
    },
  }
}
