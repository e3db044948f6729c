// Keeps backups that may be the last ones without some damage, whatever the rules say. Pure.
import type { ExaminedBackup } from '../store/evidence.ts'
import { daysKeptAfterRestore } from '../store/restored.ts'
import { shrunkSince } from '../store/shrunk.ts'
import type { RetentionDecision } from './retention.ts'

/** `counted`: the good backups, oldest first. */
export function keepLastGood(
  decisions: readonly RetentionDecision[],
  counted: readonly ExaminedBackup[],
  shrinkLimit: number | undefined,
  now: Date,
): readonly RetentionDecision[] {
  const reasons = new Map<string, string>()
  for (const [at, { backup, manifest, restored }] of counted.entries()) {
    const next = counted[at + 1]
    if (next && shrunkSince(manifest, next.manifest, shrinkLimit).length > 0)
      reasons.set(backup, `the last before ${next.backup}, which is much smaller`)
    const until = restored && new Date(restored.getTime() + daysKeptAfterRestore * 86_400_000)
    if (until && until > now)
      reasons.set(backup, `a restore has read it: kept until ${until.toISOString().slice(0, 10)}`)
  }
  return decisions.map(decision => {
    const because = reasons.get(decision.backup)
    return because === undefined || decision.isKept ? decision : { ...decision, isKept: true, because }
  })
}
