// Lists the backups of a cluster and finds the newest good one.

import { OperationError } from '../../../base/errors.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import { type AssessedBackup, type BackupCatalog, type CatalogOptions, openCatalog } from '../../../store/catalog.ts'
import { getNameOfBackupBeforeRestore } from '../../../store/manifest.ts'
import { findNewestGoodBackup, getNewestIntactBackup, type NewestGoodBackupResult } from '../../../store/newest-good.ts'
import { findNormalSizes, type NormalSizes } from '../../../store/normal-size.ts'
import { getChroot } from '../../config/connect.ts'
import { type ContextWithCache, oncePerContext } from '../../context/cache.ts'
import type { BackupStoreContext, ClusterContext } from '../../context/cluster-context.ts'
import { getContextForStore, getStoreName, listStoreNames, withStoreTimeLimit } from '../../context/stores.ts'
import { isLongerResponseCachingEnabled } from '../request-cache.ts'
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
  const open = async () =>
    openCatalog(await store(), file.cluster, {
      ...options,
      listWrittenHere,
      signers: await signing.trusted(),
    })
  if (options || !cache || !isLongerResponseCachingEnabled({ cache })) return open()
  const pendingListings = getPendingListings({ cache })
  return pendingListings.getOrInsertComputed(store, () => open().finally(() => pendingListings.delete(store)))
}

/**
 * Finds the cluster's normal sizes in this store or, if that has no backup, in another one. Another store that does not
 * answer is left out: a backup reports that by itself.
 * @throws StoreError
 */
export async function findNormalSizesInStores(ctx: BackupStoreContext, catalog?: BackupCatalog): Promise<NormalSizes> {
  const chroot = getChroot(ctx.file)
  const here = await findNormalSizes(catalog ?? (await getBackupCatalog(ctx)), chroot)
  if (here.newest !== undefined) return here
  const findIn = async (store: string): Promise<NormalSizes> => {
    const found = await findNormalSizes(await getBackupCatalog(getContextForStore(ctx, store)), chroot)
    const sizes = Object.entries(found.sizes).map(([part, size]) => [part, { store, ...size }])
    return { ...found, sizes: Object.fromEntries(sizes) }
  }
  const otherStores = listStoreNames(ctx).filter(name => name !== getStoreName(ctx))
  const elsewhere = await Promise.all(otherStores.map(name => withStoreTimeLimit(findIn(name)).catch(() => here)))
  return elsewhere.reduce((best, other) => ((other.newest ?? '') > (best.newest ?? '') ? other : best), here)
}

/**
 * Finds the newest backup in the store that is good or only suspect.
 * @param isWanted selects which of them to consider
 * @throws StoreError
 */
export async function findNewestBackup(
  ctx: ClusterContext,
  isWanted: (candidate: AssessedBackup) => boolean = () => true,
): Promise<Pick<NewestGoodBackupResult, 'newest'>> {
  return { newest: getNewestIntactBackup(await findNewestGoodBackup(await getBackupCatalog(ctx), isWanted), isWanted) }
}

/**
 * Returns the last good backup that finished before `cutoffIsoTime` (ISO 8601). Used only for hints, so a slow or
 * failing store gives undefined.
 * @param restoreRun if that run has begun with a backup, it is the one
 */
export async function findLastBackupBefore(
  ctx: ClusterContext,
  cutoffIsoTime: string,
  restoreRun?: string,
): Promise<string | undefined> {
  const find = async (): Promise<string | undefined> => {
    const own = restoreRun && (await (await getBackupCatalog(ctx)).get(getNameOfBackupBeforeRestore(restoreRun)))
    if (own && own.kind === 'whole') return own.backup
    return (await findNewestBackup(ctx, ({ finished }) => Date.parse(finished) < Date.parse(cutoffIsoTime))).newest
      ?.backup
  }
  return withTimeLimit(10_000, find(), () => new OperationError('no answer')).catch(() => undefined)
}
