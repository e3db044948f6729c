// Detects that a store has lost the newest backup that this host wrote, for example because a share is not mounted.

import { errorMessage } from '../../base/errors.ts'
import type { ProblemWithSuggestions } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ActionHandler, BackupStoreContext } from '../../cluster/context/cluster-context.ts'
import {
  getContextForStore,
  getStoreName,
  getStoreSettings,
  listCopyStoreNames,
  listStoreNames,
  suggestInStore,
  withStoreTimeLimit,
} from '../../cluster/context/stores.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import {
  findBackupWrittenByOlderDcosctl,
  readWrittenBackupsStateFile,
  updateWrittenBackupsStateFile,
} from '../../cluster/discovery/store/written-backups.ts'
import { getBackupFolder, hasRemains } from '../../store/backup-folder.ts'
import { findNewestCatalogEntry } from '../../store/catalog.ts'
import { findVersionedBucketUndeleteHint } from '../../store/deleted-backups.ts'
import { manifestFileName } from '../../store/manifest.ts'
import { compareBackupsOldestFirst, dateBackupByName } from '../../store/order.ts'
import { storeHasObject, wasBackupRemovedOnPurpose } from '../../store/removed.ts'

export interface LostBackup {
  readonly backup: string
  /**
   * True if the backup was written while the store was unavailable (for example, not mounted), and the store is now
   * back.
   */
  readonly isHiddenByMount: boolean
}

/**
 * Returns the backup that this host wrote to the store and that is no longer there, if any.
 * @param newBackupName a backup that was just written, and so does not count as a newer one
 * @throws StoreError
 */
export async function findLostBackup(ctx: BackupStoreContext, newBackupName?: string): Promise<LostBackup | undefined> {
  const store = await ctx.store()
  const { cluster } = ctx.file
  const checkHasBackup = (backup: string) => storeHasObject(store, getBackupFolder(cluster, backup) + manifestFileName)
  const checkWasRemoved = (backupName: string) => wasBackupRemovedOnPurpose(store, cluster.name, backupName)
  const storeRecord = (await readWrittenBackupsStateFile(ctx)).stores[store.where]
  const newestWritten = storeRecord?.newest ?? (await findBackupWrittenByOlderDcosctl(ctx, store.where))
  if (newestWritten === undefined || (newestWritten === newBackupName && !storeRecord?.lost)) return undefined
  const lostBackupName = storeRecord?.lost
  const isLostBackupBack = lostBackupName !== undefined && (await checkHasBackup(lostBackupName))
  if ((await checkHasBackup(newestWritten)) || (await checkWasRemoved(newestWritten))) {
    const isStillLost = lostBackupName !== undefined && !isLostBackupBack && !(await checkWasRemoved(lostBackupName))
    return isStillLost ? { backup: lostBackupName, isHiddenByMount: false } : undefined
  }
  const other = await findNewestCatalogEntry(await getBackupCatalog(ctx), newBackupName)
  // A newer backup explains the gap, because prune deletes a backup only if there is a newer one. Released versions
  // also left no record of a removal.
  if (other && (!storeRecord || compareBackupsOldestFirst(other, dateBackupByName(newestWritten)) > 0)) return undefined
  return { backup: newestWritten, isHiddenByMount: isLostBackupBack }
}

/**
 * Records on this host that the backup was written. An earlier loss stays in the record, because the new backup would
 * hide it.
 * @throws StoreError, or if the disk fails
 */
export async function recordWrittenBackup(ctx: BackupStoreContext, backup: string): Promise<void> {
  if (ctx.stateFolder === undefined) return
  const store = await ctx.store()
  const { where } = store
  const lostBackup = await findLostBackup(ctx, backup)
  const lost = lostBackup?.isHiddenByMount ? undefined : lostBackup?.backup
  const before = (await readWrittenBackupsStateFile(ctx)).stores[where]
  const lostBefore: string[] = []
  for (const name of [before?.lost, ...(before?.lostBefore ?? [])])
    if (name && name !== lost && (await hasRemains(store, getBackupFolder(ctx.file.cluster, name))))
      lostBefore.push(name)
  const writtenEntry = { newest: backup, ...(lost && { lost }), ...(lostBefore.length > 0 && { lostBefore }) }
  await updateWrittenBackupsStateFile(ctx, ({ stores }) => ({ stores: { ...stores, [where]: writtenEntry } }))
}

/** Wraps the `take-backup` handler so that every run, including an upgrade, records the backup it wrote. */
export const withRecordingOfWrittenBackup = (
  takeBackupHandler: ActionHandler<'take-backup'>,
): ActionHandler<'take-backup'> => ({
  ...takeBackupHandler,
  async perform(action, ctx, stepContext) {
    const stepResult = await takeBackupHandler.perform(action, ctx, stepContext)
    await recordWrittenBackup(ctx, stepContext.run).catch(error =>
      stepContext.log(`not recorded on this host: ${errorMessage(error)}`, 'warning'),
    )
    return stepResult
  },
})

/** Clears the record of a lost backup, after the operator has refilled the store. */
export async function clearLostBackupRecord(ctx: BackupStoreContext): Promise<void> {
  if (!(await findLostBackup(ctx))) return
  const { where: storeLocation } = await ctx.store()
  const newest = (await findNewestCatalogEntry(await getBackupCatalog(ctx)))?.backup
  if (newest !== undefined)
    await updateWrittenBackupsStateFile(ctx, ({ stores }) => ({
      stores: { ...stores, [storeLocation]: { newest, lostBefore: stores[storeLocation]?.lostBefore } },
    }))
}

/**
 * Describes a lost backup and suggests what to do.
 * @param isRefillingStore if true, only the suggestions about the cause are included
 */
export async function describeLostBackup(
  ctx: BackupStoreContext,
  { backup: backupName, isHiddenByMount }: LostBackup,
  isRefillingStore = false,
): Promise<ProblemWithSuggestions> {
  const store = await ctx.store()
  const storeName = getStoreName(ctx)
  const storeLabel = listCopyStoreNames(ctx).length > 0 ? `store ${storeName} (${store.where})` : store.where
  const lossSentence = `Backup ${backupName}, which this host wrote, is no longer in ${storeLabel}.`
  if (isHiddenByMount)
    return {
      message: `${lossSentence} It was written while the store was away, and may be in the folder under the mount.`,
      suggestions: [suggest`take a new backup:  dcosctl backup`],
    }
  const isDirectory = 'directory' in (getStoreSettings(ctx) ?? {})
  const undelete = await findVersionedBucketUndeleteHint(store)
  const [otherStoreName] = listStoreNames(ctx).filter(candidateName => candidateName !== storeName)
  const repairSuggestions = [
    ...(otherStoreName === undefined
      ? []
      : [suggest`if the store was emptied, fill it again:  dcosctl backup copy --from ${otherStoreName}`]),
    suggestInStore(
      storeName,
      suggest`if the backup is gone for good, say so:  dcosctl backup remove ${backupName} --reason '…'`,
    ),
  ]
  return {
    message: [lossSentence, ...(isDirectory ? ['Is it mounted?'] : []), ...(undelete ? [undelete.message] : [])].join(
      ' ',
    ),
    suggestions: [
      ...(isDirectory ? [suggest`if it is a share, mount it; see what is there now:  findmnt -T ${store.where}`] : []),
      ...(undelete ? [undelete.suggestion] : []),
      ...(isRefillingStore ? [] : repairSuggestions),
    ],
  }
}

interface FoundLoss extends LostBackup {
  readonly store: string
}

/** Returns the lost backup of each store that has one. Stores that don't answer are skipped. */
export async function findLostBackupOfEachStore(
  ctx: BackupStoreContext,
  storeNames = listStoreNames(ctx),
): Promise<readonly FoundLoss[]> {
  const lostBackupPromises = storeNames.map(async storeName => {
    const loss = await withStoreTimeLimit(findLostBackup(getContextForStore(ctx, storeName))).catch(() => undefined)
    return loss ? [{ ...loss, store: storeName }] : []
  })
  return (await Promise.all(lostBackupPromises)).flat()
}

export async function describeLostBackupOfEachStore(
  ctx: BackupStoreContext,
  lostBackups: readonly FoundLoss[],
  checkIsRefilling: (lostBackup: FoundLoss) => boolean = () => false,
): Promise<readonly ProblemWithSuggestions[]> {
  const descriptionPromises = lostBackups.map(loss =>
    withStoreTimeLimit(describeLostBackup(getContextForStore(ctx, loss.store), loss, checkIsRefilling(loss))).catch(
      () => [],
    ),
  )
  return (await Promise.all(descriptionPromises)).flat()
}

export const findAndDescribeLostBackups = async (
  ctx: BackupStoreContext,
  stores?: readonly string[],
): Promise<readonly ProblemWithSuggestions[]> =>
  describeLostBackupOfEachStore(ctx, await findLostBackupOfEachStore(ctx, stores))
