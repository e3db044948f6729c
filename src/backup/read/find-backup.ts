// Finds the backup that a command is about: the named one, or the newest.

import { DcosctlError } from '../../base/errors.ts'
import type { ActionableProblem } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { wrapReportLine } from '../../base/text/wrap.ts'
import type { BackupStoreContext } from '../../cluster/context/cluster-context.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { type AssessedBackup, type BackupCatalog, findNewestCatalogEntry } from '../../store/catalog.ts'
import { findVersionedBucketUndeleteHint } from '../../store/deleted-backups.ts'
import type { Manifest } from '../../store/manifest.ts'
import { type ClusterNameAndId, readManifest } from '../../store/read-manifest.ts'
import { emptyTreeText, isBackupOfEmptyTree, isBackupWithZnodes } from '../../store/restorable.ts'
import type { Store } from '../../store/store.ts'

/**
 * Returns the backup's name. `latest`, or no name, means the newest backup, even if it is not good.
 * @throws DcosctlError CHECK_FAILED if there is none
 */
export async function resolveBackupName(
  ctx: BackupStoreContext,
  backupName: string | undefined,
  catalog?: BackupCatalog,
): Promise<string> {
  if (backupName !== undefined && backupName !== 'latest') return backupName
  const newestEntry = await findNewestCatalogEntry(catalog ?? (await getBackupCatalog(ctx)))
  if (newestEntry) return newestEntry.backup
  const store = await ctx.store()
  throw noBackupError(store, ctx.file.cluster, await findVersionedBucketUndeleteHint(store))
}

/** Returns the name as given, unless `latest` holds an empty tree and an earlier backup does not. */
export async function passOverEmptyBackups(ctx: BackupStoreContext, backupName: string): Promise<string> {
  if (backupName !== 'latest') return backupName
  let newestBackupName: string | undefined
  for await (const catalogEntry of (await getBackupCatalog(ctx)).newestFirst()) {
    newestBackupName ??= catalogEntry.backup
    const isNewest = catalogEntry.backup === newestBackupName
    const manifest = catalogEntry.kind === 'whole' ? catalogEntry.manifest : undefined
    if (manifest && (isNewest ? isBackupOfEmptyTree(manifest) : !isBackupWithZnodes(manifest))) continue
    if (!isNewest)
      ctx.reporter.note(
        wrapReportLine(`Using ${catalogEntry.backup}: the newest backup, ${newestBackupName}, ${emptyTreeText}.`).join(
          '\n',
        ),
      )
    return catalogEntry.backup
  }
  return backupName
}

export const noBackupError = (
  store: Store,
  cluster: ClusterNameAndId,
  undeleteHint?: ActionableProblem,
): DcosctlError =>
  new DcosctlError('CHECK_FAILED', {
    what: `There is no backup of ${cluster.name} in ${store.where}.${undeleteHint ? ` ${undeleteHint.message}` : ''}`,
    state: 'Nothing was changed.',
    next: [...(undeleteHint ? [undeleteHint.suggestion] : []), suggest`take a backup:  dcosctl backup`],
  })

/**
 * Returns a backup's manifest. If a name is given, the store is not listed.
 * @throws DcosctlError CHECK_FAILED if the backup is missing, damaged or from another cluster
 */
export async function loadBackupManifest(ctx: BackupStoreContext, backupName: string | undefined): Promise<Manifest> {
  const store = await ctx.store()
  const { cluster } = ctx.file
  const resolvedName = await resolveBackupName(ctx, backupName)
  const result = await readManifest(store, cluster.name, resolvedName)
  if (!('manifest' in result))
    throw unusableBackupError(
      store,
      `${resolvedName}: ${result.problem}.`,
      result.missing ? await findVersionedBucketUndeleteHint(store) : undefined,
    )
  if (result.manifest.cluster.id !== cluster.id)
    throw unusableBackupError(store, `${resolvedName} was taken from another cluster (${result.manifest.cluster.id}).`)
  return result.manifest
}

/** Returns a backup with everything that the store records about it. @throws the same errors as `loadBackupManifest` */
export async function loadAssessedBackup(ctx: BackupStoreContext, name: string | undefined): Promise<AssessedBackup> {
  const catalog = await getBackupCatalog(ctx)
  const resolvedBackupName = await resolveBackupName(ctx, name, catalog)
  const catalogEntry = await catalog.get(resolvedBackupName)
  if (catalogEntry?.kind === 'whole') return catalogEntry
  await loadBackupManifest(ctx, resolvedBackupName) // Called only to throw the specific error.
  throw unusableBackupError(await ctx.store(), `${resolvedBackupName}: the store does not list its manifest.`)
}

const unusableBackupError = (store: Store, message: string, undeleteHint?: ActionableProblem): DcosctlError =>
  new DcosctlError('CHECK_FAILED', {
    what: undeleteHint ? `${message} ${undeleteHint.message}` : message,
    state: `Nothing was changed in ${store.where}.`,
    next: [suggest`see all backups:  dcosctl backup list`, ...(undeleteHint ? [undeleteHint.suggestion] : [])],
  })
