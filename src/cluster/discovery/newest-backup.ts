// Lists the backups of a cluster and finds the newest good one.
import { Failed } from '../../base/errors.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import { type AssessedBackup, type Catalog, type CatalogOptions, openCatalog } from '../../store/catalog.ts'
import { findNewestGood, type NewestGood } from '../../store/newest-good.ts'
import type { World } from '../context/world.ts'
import { usesAnswersAgain } from './shared-answer.ts'

const listings = new WeakMap<World['store'], Promise<Catalog>>()

/**
 * Lists the backups. Concurrent callers in `status` and `check` share one listing.
 * @throws StoreError
 */
export function catalogOf(
  { file, signing, store, hosts }: Pick<World, 'file' | 'signing' | 'store'> & Partial<Pick<World, 'hosts'>>,
  options?: Omit<CatalogOptions, 'trusted'>,
): Promise<Catalog> {
  const open = async () => openCatalog(await store(), file.cluster, { ...options, trusted: await signing.trusted() })
  if (options || !hosts || !usesAnswersAgain({ hosts })) return open()
  const listing = listings.get(store) ?? open().finally(() => listings.delete(store))
  listings.set(store, listing)
  return listing
}

/**
 * @param fits selects which good backups to consider
 * @throws StoreError
 */
export const newestBackup = async (world: World, fits?: (backup: AssessedBackup) => boolean): Promise<NewestGood> =>
  findNewestGood(await catalogOf(world), fits)

/**
 * Returns the last good backup that finished before `at` (ISO 8601). Used only for hints, so a slow or failing store
 * gives undefined.
 */
export async function lastBackupBefore(world: World, at: string): Promise<string | undefined> {
  const found = newestBackup(world, ({ finished }) => Date.parse(finished) < Date.parse(at))
  return (await withTimeLimit(10_000, found, () => new Failed('no answer')).catch(() => undefined))?.newest?.backup
}
