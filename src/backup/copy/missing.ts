// Finds the backups that one store has and another lacks. Pure.

import type { AssessedBackup, BackupListing } from '../../store/catalog.ts'
import { compareBackupsOldestFirst } from '../../store/order.ts'
import { decideRetention, type PruneRules } from '../prune/retention.ts'

/**
 * Returns the backups that `from` has and `to` lacks, newest first. Skips backups that have a problem, are archived, or
 * would be deleted by the next prune of `to`.
 */
export function findMissingBackups(
  from: BackupListing,
  to: BackupListing,
  rules: PruneRules | undefined,
  now: Date,
): readonly AssessedBackup[] {
  // A backup that is only wrongly dated in the target has the same bytes, so it counts as present: nobody should remove
  // it to copy it again.
  const intact = to.assessed.filter(({ problem }) => !problem || problem.kind === 'dated-in-future')
  const present = new Set([...intact, ...to.archived].map(one => one.backup))
  const missing = from.assessed.filter(one => !one.problem && !present.has(one.backup) && !one.hasArchivedObjects)
  const names = new Set(missing.map(({ backup }) => backup))
  const afterwards = [...to.assessed.filter(({ backup }) => !names.has(backup)), ...missing]
  return (rules ? keepAfterPruning(afterwards, rules, now) : afterwards)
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
  const expired = new Set(decisions.flatMap(({ backup, isKept }) => (isKept ? [] : backup)))
  if (expired.size === 0) return backups
  const kept = backups.filter(({ backup }) => !expired.has(backup))
  return keepAfterPruning(kept, rules, now)
}

/** Returns the backups in both stores that were used for a restore which `to` has no record of. */
export function findMissingRestoreRecords(
  from: BackupListing,
  to: BackupListing,
): readonly { readonly backup: string; readonly restored: Date }[] {
  const restoredAt = new Map(to.assessed.map(({ backup, restored }) => [backup, restored?.getTime() ?? 0]))
  const aDayMs = 86_400_000
  return from.assessed.flatMap(({ backup, restored }) =>
    restored && restored.getTime() > (restoredAt.get(backup) ?? Number.POSITIVE_INFINITY) + aDayMs
      ? { backup, restored }
      : [],
  )
}
