// Decides which backups to verify next. Pure.
import type { ExaminedBackups } from '../store/evidence.ts'
import type { VerifiedLevel } from '../store/verified.ts'

/** Damaged backups come first, then those whose last verification at this level is oldest. */
export function oldestVerifiedFirst(
  { examined, damaged, archived }: ExaminedBackups,
  level: VerifiedLevel,
): readonly string[] {
  const byTime = examined
    .map(({ backup, verified }) => ({
      backup,
      at: (verified?.signed.by === 'trusted' && verified.reached[level]) || '',
    }))
    .sort((a, b) => Number(a.at > b.at) - Number(a.at < b.at))
  return [...damaged, ...byTime, ...archived].map(({ backup }) => backup)
}
