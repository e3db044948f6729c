// Chooses the store to read a backup from, if nobody has named one.
import { errorMessage } from '../../base/errors.ts'
import { wrapReportLine } from '../../base/text/wrap.ts'
import { mainStoreName } from '../../cluster/config/schema.ts'
import type { BackupStoreContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore, listCopyStoreNames, withStoreTimeLimit } from '../../cluster/context/stores.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { getBackupFolder } from '../../store/backup-folder.ts'
import { findNewestCatalogEntry } from '../../store/catalog.ts'
import { isBackupId, manifestFileName } from '../../store/manifest.ts'
import { findNewestGoodBackup, getNewestIntactBackup } from '../../store/newest-good.ts'
import { compareBackupsOldestFirst, type DatedBackup } from '../../store/order.ts'
import { storeHasObject, wasBackupRemovedOnPurpose } from '../../store/removed.ts'

export interface BackupNameAndStore {
  /** The name as given, or the name that `latest` resolved to. */
  readonly backup: string
  /** The store to read from. Undefined means the main store, when no store was named. */
  readonly store: string | undefined
  /** Another store was chosen because the main one does not answer. */
  readonly isMainDown?: boolean
}

/**
 * Chooses the main store, unless it lacks the backup or another store has a newer good one. Reports it if
 * it chooses another store. A backup that was deliberately removed from the main store is not taken from elsewhere.
 */
export async function findStoreThatHasBackup(
  ctx: BackupStoreContext,
  backupNameOrLatest = 'latest',
  store?: string,
): Promise<BackupNameAndStore> {
  if (store !== undefined || listCopyStoreNames(ctx).length === 0) return { backup: backupNameOrLatest, store }
  const copy = backupNameOrLatest === 'latest' ? await findLatest(ctx) : await findNamed(ctx, backupNameOrLatest)
  if (!copy) return { backup: backupNameOrLatest, store }
  const reason = copy.mainStoreError === undefined ? 'lacks it' : `can't be read (${errorMessage(copy.mainStoreError)})`
  printNote(
    ctx,
    `Using ${copy.backup} from store ${copy.store}, as with --store ${copy.store}: ${mainStoreName} ${reason}.`,
  )
  // What `latest` means beside a suspect backup depends on the command.
  return {
    backup: copy.isSuspect ? backupNameOrLatest : copy.backup,
    store: copy.store,
    isMainDown: copy.mainStoreError !== undefined,
  }
}

const printNote = (ctx: BackupStoreContext, noteText: string): void =>
  ctx.reporter.note(wrapReportLine(noteText).join('\n'))

interface Elsewhere {
  readonly backup: string
  readonly store: string
  readonly isSuspect?: boolean
  readonly mainStoreError: unknown
}

async function findLatest(ctx: BackupStoreContext): Promise<Elsewhere | undefined> {
  const [mainCatalogResult, ...newestPerCopyStore] = await Promise.all([
    attempt(getBackupCatalog(ctx).then(async catalog => ({ catalog, newest: await findNewestCatalogEntry(catalog) }))),
    ...listCopyStoreNames(ctx).map(async storeName => {
      const { value: lookup, error } = await attempt(
        getBackupCatalog(getContextForStore(ctx, storeName)).then(findNewestGoodBackup),
      )
      if (!lookup)
        printNote(
          ctx,
          `Warning: store ${storeName} may have a newer backup, but can't be read: ${errorMessage(error)}.`,
        )
      const newest = lookup && getNewestIntactBackup(lookup)
      if (!newest) return []
      return [{ store: storeName, backup: newest.backup, takenAt: newest.takenAt, isSuspect: newest !== lookup.newest }]
    }),
  ])
  const isMissingInMain = async (copyBackup: DatedBackup) =>
    !mainCatalogResult.value ||
    ((!mainCatalogResult.value.newest || compareBackupsOldestFirst(copyBackup, mainCatalogResult.value.newest) > 0) &&
      !(await mainCatalogResult.value.catalog.get(copyBackup.backup)) &&
      !(await isRemovedFromMain(ctx, copyBackup.backup)))
  for (const copyBackup of newestPerCopyStore.flat().toSorted((a, b) => compareBackupsOldestFirst(b, a)))
    if (await isMissingInMain(copyBackup)) return { ...copyBackup, mainStoreError: mainCatalogResult.error }
  return undefined
}

async function findNamed(ctx: BackupStoreContext, backup: string): Promise<Elsewhere | undefined> {
  if (!isBackupId(backup)) return undefined
  const manifestKey = getBackupFolder(ctx.file.cluster, backup) + manifestFileName
  const isIn = async (store: string) => storeHasObject(await getContextForStore(ctx, store).store(), manifestKey)
  const mainLookup = await attempt(isIn(mainStoreName).then(isInMain => isInMain || isRemovedFromMain(ctx, backup)))
  if (mainLookup.value) return undefined
  for (const storeName of listCopyStoreNames(ctx))
    if ((await attempt(isIn(storeName))).value) return { backup, store: storeName, mainStoreError: mainLookup.error }
  return undefined
}

const isRemovedFromMain = async (ctx: BackupStoreContext, backupName: string): Promise<boolean> =>
  wasBackupRemovedOnPurpose(await ctx.store(), ctx.file.cluster.name, backupName)

const attempt = <T>(storeRequest: Promise<T>): Promise<{ readonly value?: T; readonly error?: unknown }> =>
  withStoreTimeLimit(storeRequest).then(
    value => ({ value }),
    (error: unknown) => ({ error }),
  )
