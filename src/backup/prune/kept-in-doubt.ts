// Says which backups a prune keeps in doubt, and how to delete them. Pure.
import { formatShortList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { type BackupListing, closedFolderReason } from '../../store/catalog.ts'
import { findDoubt, followsRules } from './retention.ts'

export function describeBackupsKeptInDoubt(
  { assessed, archived, damaged }: BackupListing,
  now: Date,
): readonly Suggestion[] {
  const doubts = [
    ...assessed.filter(followsRules).flatMap(one => {
      const doubt = findDoubt(one, now)
      return doubt === undefined ? [] : { backup: one.backup, doubt }
    }),
    ...archived.map(({ backup }) => ({ backup, doubt: 'archived' })),
    ...damaged.map(({ backup, why }) => ({
      backup,
      doubt: why === closedFolderReason ? 'unreadable for this account' : 'without a valid manifest',
    })),
  ]
  if (doubts.length === 0) return []
  return [
    ...[...Map.groupBy(doubts, ({ doubt }) => doubt)].map(
      ([doubt, group]) =>
        `Prune keeps backups that are ${doubt}: ${formatShortList(group.map(({ backup }) => backup))}`,
    ),
    suggest`When you no longer need one of them, delete it:  dcosctl backup remove NAME --reason '…'`,
  ]
}
