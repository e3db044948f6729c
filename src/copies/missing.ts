// Finds the backups that one store has and another lacks. Pure.
import type { RetentionRules } from '../plan/actions.ts'
import { decideRetention } from '../prune/prunable.ts'
import type { ExaminedBackups } from '../store/evidence.ts'
import type { Manifest } from '../store/manifest.ts'
import { whyUnreliable } from '../store/reliable.ts'

/** Newest first. Without untrusted and archived backups, and those that the next prune would delete there. */
export function missingBackups(
  from: ExaminedBackups,
  to: ExaminedBackups,
  rules: RetentionRules | undefined,
  now: Date,
): readonly Manifest[] {
  const reliableIn = ({ examined }: ExaminedBackups) => examined.filter(one => !whyUnreliable(one, now))
  const good = reliableIn(to).map(({ manifest }) => manifest)
  const present = new Set([...good, ...to.archived].map(({ backup }) => backup))
  const missing = reliableIn(from)
    .filter(({ backup, hasArchivedObjects }) => !present.has(backup) && !hasArchivedObjects)
    .map(({ manifest }) => manifest)
  const decisions = rules ? decideRetention([...good, ...missing], rules) : []
  const expired = new Set(decisions.flatMap(({ backup, isKept }) => (isKept ? [] : backup)))
  return missing.filter(({ backup }) => !expired.has(backup)).toReversed()
}
