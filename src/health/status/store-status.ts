// Formats the state of each backup store for `dcosctl status`.

import type { StoreHealthStatus } from '../../backup/copy/store-states.ts'
import { formatAge } from '../../cluster/config/duration.ts'
import { mainStoreName } from '../../cluster/config/schema.ts'
import { formatBackupStatus } from './backup-status.ts'
import { type ClusterQueryResults, getQueryValueIfAnswered } from './cluster-status.ts'
import { formatQueryResult } from './format-status.ts'

/** Returns the stores' problems, except an unreadable main store, which `getBackupStatus` already reports. */
export const listStoreProblems = (
  storesResult: ClusterQueryResults['stores'],
): readonly NonNullable<StoreHealthStatus['problem']>[] =>
  ((storesResult && getQueryValueIfAnswered(storesResult)) ?? []).flatMap(({ name, problem }) =>
    problem && (name !== mainStoreName || problem.kind !== 'unreachable') ? problem : [],
  )

/**
 * Returns the "Backup" section of `dcosctl status`. It begins with the backup that `latest` names, even if only a store
 * other than the main one has it.
 */
export function formatStatusBackupSection(
  { backup: mainStoreResult, stores }: Pick<ClusterQueryResults, 'backup' | 'stores'>,
  now: Date,
): readonly string[] {
  const mainStoreLines = formatQueryResult(mainStoreResult, backupStatus => formatBackupStatus(backupStatus, now), now)
  const { name, newest } = (stores && getQueryValueIfAnswered(stores))?.find(({ hasLatest }) => hasLatest) ?? {}
  if (!newest) return mainStoreLines
  const [firstMainStoreLine, ...otherMainStoreLines] = mainStoreLines
  return [
    `${newest.backup}, ${formatAge(newest.finished, now)} old, in store ${name}`,
    `In ${mainStoreName}: ${firstMainStoreLine}`,
    ...otherMainStoreLines,
  ]
}

/** Returns one line per store, or nothing for a single store that has lost no backup: `formatBackupStatus` covers that. */
export function formatStoreStates(storesResult: ClusterQueryResults['stores'], now: Date): readonly string[] {
  const storeStatuses = (storesResult && getQueryValueIfAnswered(storesResult)) ?? []
  if (storeStatuses.length === 1 && storeStatuses[0]?.problem?.kind !== 'lost') return []
  return storeStatuses.map(({ name, newest, problem }) => {
    const newestBackupText = newest ? `${newest.backup}, ${formatAge(newest.finished, now)} old` : 'no good backup'
    if (problem?.kind === 'unreachable') return `${name}: can't be read`
    return `${name}: ${newestBackupText}${problem ? (problem.kind === 'lost' ? '; HAS LOST A BACKUP' : '; lacks the newest') : ''}`
  })
}
