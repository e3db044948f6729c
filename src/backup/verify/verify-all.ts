// Decides which backups to verify next. Pure.
import type { Backups } from '../../store/catalog.ts'
import type { VerifiedLevel } from '../../store/verified.ts'

/** Damaged backups come first, then those whose last verification at this level is oldest. */
export function oldestVerifiedFirst({ assessed, damaged, archived }: Backups, level: VerifiedLevel): readonly string[] {
  const byTime = assessed
    .map(({ backup, verification }) => ({ backup, at: verification?.reached[level] ?? '' }))
    .sort((a, b) => Number(a.at > b.at) - Number(a.at < b.at))
  return [...damaged, ...byTime, ...archived].map(({ backup }) => backup)
}
