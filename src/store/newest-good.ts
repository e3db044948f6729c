// Finds the newest good backup, and says why newer ones were skipped.
import { type BackupProblem, createDamageProblem, isSuspect } from './assessment.ts'
import type { AssessedBackup, BackupCatalog, CatalogEntryOfThisCluster } from './catalog.ts'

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
export const maxLookedAt = 31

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
    // A good one is behind the suspect ones, however many they are.
    if (!isSuspect(problem) && ++checkedBackupCount >= maxLookedAt) break
  }
  return { newest: undefined, passedOver: skippedBackups }
}

/** Returns the newest backup that is good or only suspect. It holds what the cluster had at its time. */
export const getNewestIntactBackup = (
  { newest, passedOver }: NewestGoodBackupResult,
  isSuitable: (backup: AssessedBackup) => boolean = () => true,
): AssessedBackup | undefined =>
  passedOver
    .filter(isSuspect)
    .flatMap(({ assessed }) => assessed ?? [])
    .find(isSuitable) ?? newest

export function getReasonBackupIsNotGood(entry: CatalogEntryOfThisCluster): BackupProblem | undefined {
  if (entry.kind === 'damaged') return createDamageProblem(`its manifest is damaged: ${entry.reason}`)
  return entry.kind === 'archived' ? { kind: 'archived', brief: 'archived', why: 'it is archived' } : entry.problem
}
