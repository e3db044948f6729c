// Lists the backups of a cluster and finds the newest good one.

import { OperationError } from '../../base/errors.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import type { BackupInStore } from '../../store/assessment.ts'
import { type AssessedBackup, type BackupCatalog, type CatalogOptions, openCatalog } from '../../store/catalog.ts'
import { findNewestGoodBackup, type NewestGoodBackupResult } from '../../store/newest-good.ts'
import { type ContextWithCache, getOrCreate, oncePerContext } from '../context/cache.ts'
import type { BackupStoreContext, ClusterContext } from '../context/cluster-context.ts'
import { getContextForStore, getStoreName, listStoreNames, withStoreTimeLimit } from '../context/stores.ts'
import { isLongerResponseCachingEnabled } from './request-cache.ts'
import { readWrittenBackupsStateFile } from './written-backups.ts'

const getPendingListings = oncePerContext(() => new Map<ClusterContext['store'], Promise<BackupCatalog>>())

/**
 * Lists the backups. Concurrent callers in `status` and `check` share one listing.
 * @throws StoreError
 */
export function getBackupCatalog(
  ctx: BackupStoreContext & Partial<ContextWithCache>,
  options?: Omit<CatalogOptions, 'signers'>,
): Promise<BackupCatalog> {
  const { file, signing, store, cache } = ctx
  const listWrittenHere = async () => {
    const record = (await readWrittenBackupsStateFile(ctx).catch(() => undefined))?.stores[(await store()).where]
    return [record?.newest, record?.lost, ...(record?.lostBefore ?? [])]
  }
  const listWithZnodesElsewhere = () => listBackupsWithZnodesInOtherStores(ctx)
  const open = async () =>
    openCatalog(await store(), file.cluster, {
      ...options,
      listWrittenHere,
      listWithZnodesElsewhere,
      signers: await signing.trusted(),
    })
  if (options || !cache || !isLongerResponseCachingEnabled({ cache })) return open()
  const pendingListings = getPendingListings({ cache })
  return getOrCreate(pendingListings, store, () => open().finally(() => pendingListings.delete(store)))
}

/** Leaves out a store that does not answer: a backup reports that by itself. */
async function listBackupsWithZnodesInOtherStores(ctx: BackupStoreContext): Promise<readonly BackupInStore[]> {
  const listIn = async (store: string) => {
    const catalog = await openCatalog(await getContextForStore(ctx, store).store(), ctx.file.cluster, { signers: [] })
    return (await catalog.listWithZnodes()).map(found => ({ ...found, store }))
  }
  const otherStores = listStoreNames(ctx).filter(name => name !== getStoreName(ctx))
  return (await Promise.all(otherStores.map(name => withStoreTimeLimit(listIn(name)).catch(() => [])))).flat()
}

/**
 * Finds the newest good backup in the store.
 * @param isWanted selects which good backups to consider
 * @throws StoreError
 */
export const findNewestBackup = async (
  ctx: ClusterContext,
  isWanted?: (candidate: AssessedBackup) => boolean,
): Promise<NewestGoodBackupResult> => findNewestGoodBackup(await getBackupCatalog(ctx), isWanted)

/**
 * Returns the last good backup that finished before `cutoffIsoTime` (ISO 8601). Used only for hints, so a slow or
 * failing store gives undefined.
 */
export async function findLastBackupBefore(ctx: ClusterContext, cutoffIsoTime: string): Promise<string | undefined> {
  const lookup = findNewestBackup(ctx, ({ finished }) => Date.parse(finished) < Date.parse(cutoffIsoTime))
  return (await withTimeLimit(10_000, lookup, () => new OperationError('no answer')).catch(() => undefined))?.newest
    ?.backup
}
