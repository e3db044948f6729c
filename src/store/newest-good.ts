// Finds the newest good backup, and says why newer ones were skipped.
import { type BackupProblem, createDamageProblem } from './assessment.ts'
import type { AssessedBackup, BackupCatalog, CatalogEntryOfThisCluster } from './catalog.ts'
import { compareBackupsOldestFirst } from './order.ts'
import { getBackupZnodeAndAppCounts } from './shrunk.ts'

interface SkippedBackup extends BackupProblem {
  readonly backup: string
  /** The backup's assessment. Undefined if its manifest can't be read. */
  readonly assessed?: AssessedBackup
}

export interface NewestGoodBackupResult {
  readonly newest: AssessedBackup | undefined
  /** The skipped backups that are not good, newest first. If there is no `newest`, this has all that were checked. */
  readonly passedOver: readonly SkippedBackup[]
}

/**
 * The most backups to look at: a month of nightly ones. If none of them is usable, reading years of manifests would not
 * help.
 */
const maxLookedAt = 31

/**
 * Returns the newest good backup.
 * @param isSuitable says whether a good backup suits the caller
 * @throws StoreError
 */
export async function findNewestGoodBackup(
  catalog: BackupCatalog,
  isSuitable: (goodBackup: AssessedBackup) => boolean = () => true,
): Promise<NewestGoodBackupResult> {
  const skippedBackups: SkippedBackup[] = []
  let checkedBackupCount = 0
  for await (const entry of catalog.newestFirst()) {
    const problem = getReasonBackupIsNotGood(entry)
    if (entry.kind === 'whole' && !problem && isSuitable(entry)) return { newest: entry, passedOver: skippedBackups }
    if (problem)
      skippedBackups.push({ backup: entry.backup, ...problem, ...(entry.kind === 'whole' && { assessed: entry }) })
    // Empty ones have all been read already, and a good one is behind them.
    if (problem?.kind !== 'empty' && ++checkedBackupCount >= maxLookedAt) break
  }
  return { newest: undefined, passedOver: skippedBackups }
}

export function getReasonBackupIsNotGood(entry: CatalogEntryOfThisCluster): BackupProblem | undefined {
  if (entry.kind === 'damaged') return createDamageProblem(`its manifest is damaged: ${entry.reason}`)
  return entry.kind === 'archived' ? { kind: 'archived', brief: 'archived', why: 'it is archived' } : entry.problem
}

/**
 * Returns the good backups before `newerBackup`, newest first, until each of its counts is found in one, as `findBackupShrinkage`
 * needs. If `newerBackup` has a problem itself, backups with the same kind of problem count too. If there is none, untrusted
 * ones do, as after the loss of the signing key.
 * @throws StoreError
 */
export async function findEarlierBackupsForShrinkCheck(
  catalog: BackupCatalog,
  newerBackup: AssessedBackup,
): Promise<readonly AssessedBackup[]> {
  const missingCountNames = new Set(getBackupZnodeAndAppCounts(newerBackup.manifest).keys())
  const earlierBackups: AssessedBackup[] = []
  const untrusted: AssessedBackup[] = []
  let checkedBackupCount = 0
  for await (const entry of catalog.newestFirst()) {
    if (compareBackupsOldestFirst(entry, newerBackup) >= 0) continue
    if (entry.kind === 'whole' && (!entry.problem || entry.problem.kind === newerBackup.problem?.kind)) {
      earlierBackups.push(entry)
      for (const countName of getBackupZnodeAndAppCounts(entry.manifest).keys()) missingCountNames.delete(countName)
    } else if (entry.kind === 'whole' && entry.problem?.kind === 'untrusted') untrusted.push(entry)
    if ((earlierBackups.length > 0 && missingCountNames.size === 0) || ++checkedBackupCount >= maxLookedAt) break
  }
  return earlierBackups.length > 0 ? earlierBackups : untrusted
}
