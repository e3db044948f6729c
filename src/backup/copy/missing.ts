// Finds the backups that one store has and another lacks. Pure.

import type { AssessedBackup, BackupListing } from '../../store/catalog.ts'
import { compareBackupsOldestFirst } from '../../store/order.ts'
import { decideRetention, followsRules, type PruneRules } from '../prune/retention.ts'

/**
 * Returns the backups that `sourceListing` has and `targetListing` lacks, newest first. Skips backups that have a problem of their own, are archived, or
 * would be deleted by the next prune of `targetListing`.
 */
export function findMissingBackups(
  sourceListing: BackupListing,
  targetListing: BackupListing,
  pruneRules: PruneRules | undefined,
  now: Date,
): readonly AssessedBackup[] {
  // A backup that is only wrongly dated in the target has the same bytes, so it counts as present: nobody should remove
  // it to copy it again.
  const intactInTarget = targetListing.assessed.filter(
    backup => followsRules(backup) || backup.problem?.kind === 'dated-in-future',
  )
  const targetNames = new Set([...intactInTarget, ...targetListing.archived].map(targetBackup => targetBackup.backup))
  const missingBackups = sourceListing.assessed.filter(
    sourceBackup =>
      followsRules(sourceBackup) && !targetNames.has(sourceBackup.backup) && !sourceBackup.hasArchivedObjects,
  )
  const missingNames = new Set(missingBackups.map(({ backup }) => backup))
  const mergedBackups = [...targetListing.assessed.filter(({ backup }) => !missingNames.has(backup)), ...missingBackups]
  return (pruneRules ? keepAfterPruning(mergedBackups, pruneRules, now) : mergedBackups)
    .filter(({ backup }) => missingNames.has(backup))
    .toSorted(compareBackupsOldestFirst)
    .toReversed()
}

/**
 * Returns the backups that are left when pruning deletes nothing more. One round is not enough: the last backup before
 * a loss is protected only while a backup that shows the loss exists.
 */
function keepAfterPruning(backups: readonly AssessedBackup[], rules: PruneRules, now: Date): readonly AssessedBackup[] {
  const { decisions } = decideRetention(backups, rules, now)
  const prunedBackupNames = new Set(decisions.flatMap(({ backup, isKept }) => (isKept ? [] : backup)))
  if (prunedBackupNames.size === 0) return backups
  const keptBackups = backups.filter(({ backup }) => !prunedBackupNames.has(backup))
  return keepAfterPruning(keptBackups, rules, now)
}

/** Returns the backups in both stores that were used for a restore which `target` has no record of. */
export function findMissingRestoreRecords(
  sourceListing: BackupListing,
  target: BackupListing,
): readonly { readonly backup: string; readonly restoredAt: Date }[] {
  const targetRestoreMs = new Map(target.assessed.map(({ backup, restoredAt }) => [backup, restoredAt?.getTime() ?? 0]))
  const aDayMs = 86_400_000
  return sourceListing.assessed.flatMap(({ backup, restoredAt: sourceRestoredAt }) =>
    sourceRestoredAt && sourceRestoredAt.getTime() > (targetRestoreMs.get(backup) ?? Number.POSITIVE_INFINITY) + aDayMs
      ? { backup, restoredAt: sourceRestoredAt }
      : [],
  )
}
