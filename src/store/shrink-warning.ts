// Compares a backup in a store with those before it.
import { type Suggestion, suggest } from '../base/text/suggestion.ts'
import type { AssessedBackup, BackupCatalog } from './catalog.ts'
import { findEarlierBackupsForShrinkCheck } from './newest-good.ts'
import { type BackupShrinkage, backupShrinkCheckIdAndDefault, findBackupShrinkage } from './shrunk.ts'

/**
 * Finds counts that dropped sharply since earlier backups.
 * @param checkLimits `checks.limits` of the cluster file
 * @throws StoreError
 */
export async function findShrinkageSinceEarlierBackups(
  catalog: BackupCatalog,
  newBackup: AssessedBackup,
  checkLimits: Readonly<Record<string, number>>,
): Promise<readonly BackupShrinkage[]> {
  const olderManifests = (await findEarlierBackupsForShrinkCheck(catalog, newBackup)).map(({ manifest }) => manifest)
  return findBackupShrinkage(newBackup.manifest, olderManifests, checkLimits[backupShrinkCheckIdAndDefault.id])
}

export const formatShrinkWarning = (backupName: string, { earlierBackup, says }: BackupShrinkage): Suggestion =>
  suggest`Backup ${backupName} is far smaller than an earlier one: it has ${says}. See what is missing:  dcosctl backup diff ${earlierBackup} ${backupName}`
