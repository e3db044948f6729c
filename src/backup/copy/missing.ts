// Finds the backups that one store has and another lacks. Pure.

import type { AssessedBackup, Backups } from '../../store/catalog.ts'
import { oldestFirst } from '../../store/order.ts'
import { decideRetention, type PruneRules } from '../prune/decide.ts'

/** Newest first. Without backups that are not good or archived, and those that the next prune would delete there. */
export function missingBackups(
  from: Backups,
  to: Backups,
  rules: PruneRules | undefined,
  now: Date,
): readonly AssessedBackup[] {
  // One that is only wrongly dated there has the same bytes: nobody should remove it to make room for them.
  const intact = to.assessed.filter(({ problem }) => !problem || problem.kind === 'dated-in-future')
  const present = new Set([...intact, ...to.archived].map(one => one.backup))
  const missing = from.assessed.filter(one => !one.problem && !present.has(one.backup) && !one.hasArchivedObjects)
  const names = new Set(missing.map(({ backup }) => backup))
  const afterwards = [...to.assessed.filter(({ backup }) => !names.has(backup)), ...missing]
  const decisions = rules ? decideRetention(afterwards, rules, now).decisions : []
  const expired = new Set(decisions.flatMap(({ backup, isKept }) => (isKept ? [] : backup)))
  return missing
    .filter(({ backup }) => !expired.has(backup))
    .toSorted(oldestFirst)
    .toReversed()
}

/** The backups in both stores that a restore has read, if `to` does not know that. */
export function missingRestoreRecords(
  from: Backups,
  to: Backups,
): readonly { readonly backup: string; readonly restored: Date }[] {
  const there = new Map(to.assessed.map(({ backup, restored }) => [backup, restored?.getTime() ?? 0]))
  const aDayMs = 86_400_000
  return from.assessed.flatMap(({ backup, restored }) =>
    restored && restored.getTime() > (there.get(backup) ?? Number.POSITIVE_INFINITY) + aDayMs
      ? { backup, restored }
      : [],
  )
}
