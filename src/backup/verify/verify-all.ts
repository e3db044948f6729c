// Decides which backups to verify next. Pure.
import type { BackupListing } from '../../store/catalog.ts'
import type { VerificationLevel } from '../../store/verified.ts'

/**
 * Returns backup names in the order to verify them: damaged backups first, then those whose last verification at this
 * level is oldest.
 */
export function orderBackupsToVerify(
  { assessed, damaged, archived }: BackupListing,
  level: VerificationLevel,
): readonly string[] {
  const byTime = assessed
    .map(({ backup, verification }) => ({ backup, at: verification?.reached[level] ?? '' }))
    .sort((a, b) => Number(a.at > b.at) - Number(a.at < b.at))
  return [...damaged, ...byTime, ...archived].map(({ backup }) => backup)
}
