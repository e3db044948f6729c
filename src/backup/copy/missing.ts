// Finds the backups that one store has and another lacks. Pure.

import type { AssessedBackup, BackupListing } from '../../store/catalog.ts'
import { compareBackupsOldestFirst } from '../../store/order.ts'
import { decideRetention, type PruneRules } from '../prune/retention.ts'

/**
 * Returns the backups that `source` has and `target` lacks, newest first. Skips backups that have a problem, are archived, or
 * would be deleted by the next prune of `target`.
 */
export function findMissingBackups(
  source: BackupListing,
  target: BackupListing,
  rules: PruneRules | undefined,
  now: Date,
): readonly AssessedBackup[] {
  // A backup that is only wrongly dated in the target has the same bytes, so it counts as present: nobody should remove
  // it to copy it again.
  const intactBackups = target.assessed.filter(({ problem }) => !problem || problem.kind === 'dated-in-future')
  const presentNames = new Set([...intactBackups, ...target.archived].map(entry => entry.backup))
  const missingBackups = source.assessed.filter(
    entry => !entry.problem && !presentNames.has(entry.backup) && !entry.hasArchivedObjects,
  )
  const names = new Set(missingBackups.map(({ backup }) => backup))
  const mergedBackups = [...target.assessed.filter(({ backup }) => !names.has(backup)), ...missingBackups]
  return (rules ? keepAfterPruning(mergedBackups, rules, now) : mergedBackups)
    .filter(({ backup }) => names.has(backup))
    .toSorted(compareBackupsOldestFirst)
    .toReversed()
}

/**
 * Returns the backups that are left when pruning deletes nothing more. One round is not enough: the last backup before
 * a loss is protected only while a backup that shows the loss exists.
 */
function keepAfterPruning(backups: readonly AssessedBackup[], rules: PruneRules, now: Date): readonly AssessedBackup[] {
  const { decisions } = decideRetention(backups, rules, now)
  const expiredNames = new Set(decisions.flatMap(({ backup, isKept }) => (isKept ? [] : backup)))
  if (expiredNames.size === 0) return backups
  const keptBackups = backups.filter(({ backup }) => !expiredNames.has(backup))
  return keepAfterPruning(keptBackups, rules, now)
}

/** Returns the backups in both stores that were used for a restore which `target` has no record of. */
export function findMissingRestoreRecords(
  source: BackupListing,
  target: BackupListing,
): readonly { readonly backup: string; readonly restoredAt: Date }[] {
  const restoredAt = new Map(target.assessed.map(({ backup, restoredAt }) => [backup, restoredAt?.getTime() ?? 0]))
  const aDayMs = 86_400_000
  return source.assessed.flatMap(({ backup, restoredAt: restored }) =>
    restored && restored.getTime() > (restoredAt.get(backup) ?? Number.POSITIVE_INFINITY) + aDayMs
      ? { backup, restoredAt: restored }
      : [],
  )
}
