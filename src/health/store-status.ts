// Formats the state of each backup store for `dcosctl status`.

import type { StoreState } from '../backup/copy/store-states.ts'
import { ageOf } from '../cluster/config/duration.ts'
import { mainStore } from '../cluster/config/schema.ts'
import { type BackupStatus, sayBackups } from './backup-status.ts'
import { type Answer, knownNow } from './cluster-status.ts'
import { sayOr } from './status-words.ts'

/** Returns the stores' problems, except an unreadable main store, which `backupStatus` already reports. */
export const storeProblems = (
  stores: Answer<readonly StoreState[]> | undefined,
): readonly NonNullable<StoreState['problem']>[] =>
  ((stores && knownNow(stores)) ?? []).flatMap(({ name, problem }) =>
    problem && (name !== mainStore || problem.kind !== 'unreachable') ? problem : [],
  )

/** Returns the paragraph "Backup". It begins with the backup that `latest` names, also if only another store has that. */
export function formatBackupParagraph(
  {
    backup,
    stores,
  }: { readonly backup: Answer<BackupStatus>; readonly stores?: Answer<readonly StoreState[]> | undefined },
  now: Date,
): readonly string[] {
  const inMain = sayOr(backup, backups => sayBackups(backups, now), now)
  const { name, newest } = (stores && knownNow(stores))?.find(({ hasLatest }) => hasLatest) ?? {}
  if (!newest) return inMain
  const [first, ...rest] = inMain
  return [
    `${newest.backup}, ${ageOf(newest.finished, now)} old, in store ${name}`,
    `In ${mainStore}: ${first}`,
    ...rest,
  ]
}

/** Returns one line per store, or nothing for a single store that has lost no backup: `sayBackups` covers that. */
export function sayStores(stores: Answer<readonly StoreState[]> | undefined, now: Date): readonly string[] {
  const states = (stores && knownNow(stores)) ?? []
  if (states.length === 1 && states[0]?.problem?.kind !== 'lost') return []
  return states.map(({ name, newest, problem }) => {
    const has = newest ? `${newest.backup}, ${ageOf(newest.finished, now)} old` : 'no good backup'
    if (problem?.kind === 'unreachable') return `${name}: can't be read`
    return `${name}: ${has}${problem ? (problem.kind === 'lost' ? '; HAS LOST A BACKUP' : '; lacks the newest') : ''}`
  })
}
