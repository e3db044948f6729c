// Decides which backups to keep, by the retention rules and by built-in protections. Used by `prune` and `copy`. Pure.
import type { RetentionRules } from '../../plan/actions.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import { compareBackupsOldestFirst } from '../../store/order.ts'
import { daysKeptAfterRestore } from '../../store/restored.ts'
import { findProtectedRestorePoints, type ProtectedRestorePoint } from './restore-points.ts'
import { applyRetention, type RetentionDecision } from './retention.ts'
import { findUpgradeRestorePoints } from './upgrades.ts'

export interface PruneRules extends RetentionRules {
  readonly shrinkLimit?: number | undefined
}

export interface RetentionResult {
  /**
   * A decision for each good backup, oldest first. The rules ignore the other backups, and only the operator can remove
   * them.
   */
  readonly decisions: readonly RetentionDecision[]
  /** Kept backups that must be read back successfully before any other backup is deleted. */
  readonly reliedOn: readonly AssessedBackup[]
}

/** Decides for each good backup whether it is kept. @param unreadable names of backups that could not be read back */
export function decideRetention(
  backups: readonly AssessedBackup[],
  rules: PruneRules,
  now: Date,
  unreadable: ReadonlySet<string> = new Set(),
): RetentionResult {
  const assessed = backups.toSorted(compareBackupsOldestFirst)
  const good = assessed.filter(({ problem }) => !problem)
  const decisions = new Map(applyRetention(good, rules).map(decision => [decision.backup, decision]))
  const reliedOn = new Set<AssessedBackup>()

  /** Marks a backup as kept. Returns true if it was not kept before. */
  const keep = (backup: string, because: string): boolean => {
    const isNew = decisions.get(backup)?.isKept === false
    if (isNew) decisions.set(backup, { backup, isKept: true, because })
    return isNew
  }
  const keepRestorePoint = ({ because, candidates }: ProtectedRestorePoint): boolean => {
    const holders = selectCandidatesToKeep(candidates, unreadable)
    for (const holder of holders) if (!holder.hasArchivedObjects && !unreadable.has(holder.backup)) reliedOn.add(holder)
    const reasonFor = (at: number) => (at === 0 ? because : `${holders[at - 1]?.backup} can't be read back`)
    return holders.map(({ backup }, at) => keep(backup, reasonFor(at))).includes(true)
  }

  for (const { settledBy, ...way } of findUpgradeRestorePoints(assessed, now))
    if (keepRestorePoint(way) && settledBy !== undefined)
      keep(settledBy, `the first after an upgrade: kept as long as ${way.candidates[0]?.backup}`)
  for (const { backup, restored } of good) {
    const until = restored && new Date(restored.getTime() + daysKeptAfterRestore * 86_400_000)
    if (until && until > now) keep(backup, `a restore has read it: kept until ${until.toISOString().slice(0, 10)}`)
  }
  for (const way of findProtectedRestorePoints(good, rules.shrinkLimit)) keepRestorePoint(way)
  return { decisions: [...decisions.values()], reliedOn: [...reliedOn] }
}

/**
 * Returns a restore point's backups up to and including the first readable one. Archived backups can't be read back, so
 * it stops at the second of those, or else Glacier would block all pruning.
 */
function selectCandidatesToKeep(
  candidates: readonly AssessedBackup[],
  unreadable: ReadonlySet<string>,
): readonly AssessedBackup[] {
  const holders: AssessedBackup[] = []
  for (const candidate of candidates) {
    const wasArchived = holders.some(({ hasArchivedObjects }) => hasArchivedObjects)
    holders.push(candidate)
    if (candidate.hasArchivedObjects ? wasArchived : !unreadable.has(candidate.backup)) break
  }
  return holders
}
