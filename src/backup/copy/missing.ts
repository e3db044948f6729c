// Finds the backups that one store has and another lacks. Pure.

import type { AssessedBackup, BackupListing } from '../../store/catalog.ts'
import { compareBackupsOldestFirst } from '../../store/order.ts'
import { decideRetention, type PruneRules } from '../prune/decide.ts'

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
  const decisions = rules ? decideRetention(afterwards, rules, now).decisions : []
  const expired = new Set(decisions.flatMap(({ backup, isKept }) => (isKept ? [] : backup)))
  return missing
    .filter(({ backup }) => !expired.has(backup))
    .toSorted(compareBackupsOldestFirst)
    .toReversed()
}

/** Returns the backups in both stores that were used for a restore which `to` has no record of. */
export function findMissingRestoreRecords(
  from: BackupListing,
  to: BackupListing,
): readonly { readonly backup: string; readonly restored: Date }[] {
  const there = new Map(to.assessed.map(({ backup, restored }) => [backup, restored?.getTime() ?? 0]))
  const aDayMs = 86_400_000
  return from.assessed.flatMap(({ backup, restored }) =>
    restored && restored.getTime() > (there.get(backup) ?? Number.POSITIVE_INFINITY) + aDayMs
      ? { backup, restored }
      : [],
  )
}
