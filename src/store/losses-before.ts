// Compares a backup in a store with those before it.
import type { AssessedBackup, Catalog } from './catalog.ts'
import { findEarlier } from './newest-good.ts'
import { findLosses, type Loss, shrinking } from './shrunk.ts'

/**
 * Finds counts that dropped sharply since earlier backups.
 * @param limits `checks.limits` of the cluster file
 * @throws StoreError
 */
export async function findLossesBefore(
  catalog: Catalog,
  backup: AssessedBackup,
  limits: Readonly<Record<string, number>>,
): Promise<readonly Loss[]> {
  const earlier = (await findEarlier(catalog, backup)).map(({ manifest }) => manifest)
  return findLosses(backup.manifest, earlier, limits[shrinking.id])
}

export const formatShrinking = (backup: string, { before, says }: Loss): string =>
  `Backup ${backup} is far smaller than an earlier one: it has ${says}. See what is missing:  dcosctl backup diff ${before} ${backup}`
