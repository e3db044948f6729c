// Describes what a restore of the IAM database would change. It names users and tables, and shows no values. Pure.
import { formatCount } from '../../../base/text/format-list.ts'
import type { IamDumpSummary } from '../../../formats/iam-dump.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { compareByName, describeNamedDifferences, formatNames } from '../compare-by-name.ts'

export function previewIamRestore(
  taken: string,
  backup: IamDumpSummary,
  current: IamDumpSummary | { readonly why: string },
): readonly string[] {
  const restored = `The dump is from ${taken}: ${formatCount(backup.users.size, 'user')}, counting service accounts. Every change to users, passwords and permissions since then is lost.`
  if ('why' in current)
    return [restored, `The current database can't be read (${current.why}). It is replaced WITHOUT being saved.`]
  const others = listDifferentTables(backup, current).filter(table => table !== 'users')
  return omitFalse(
    restored,
    `The database now has ${formatCount(current.users.size, 'user')}.`,
    ...describeNamedDifferences(compareByName(backup.users, current.users), 'user'),
    others.length > 0 && `Other tables that change: ${formatNames(others)}.`,
    backup.signingKey !== current.signingKey &&
      'The backup has another key for signing login tokens, so everybody must log in again.',
  )
}

export function listDifferentTables(backup: IamDumpSummary, current: IamDumpSummary): readonly string[] {
  const { added, lost, changed } = compareByName(backup.tables, current.tables)
  return [...added, ...lost, ...changed].sort()
}
