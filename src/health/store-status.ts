// What `dcosctl status` says about each store.

import type { StoreState } from '../backup/copy/store-states.ts'
import { ageOf } from '../cluster/config/duration.ts'
import { mainStore } from '../cluster/config/schema.ts'
import { type Answer, knownNow } from './cluster-status.ts'

/** Without a main store that can't be read: `backupStatus` fails with that. */
export const storeProblems = (
  stores: Answer<readonly StoreState[]> | undefined,
): readonly NonNullable<StoreState['problem']>[] =>
  ((stores && knownNow(stores)) ?? []).flatMap(({ name, problem }) =>
    problem && (name !== mainStore || problem.kind !== 'unreachable') ? problem : [],
  )

/**
 * The paragraph "Backup". It begins with the backup that `latest` names, also if only another store has that.
 * @param ofMain what is said of the main store
 */
export function withNewestElsewhere(
  ofMain: readonly string[],
  stores: Answer<readonly StoreState[]> | undefined,
  now: Date,
): readonly string[] {
  const [main, ...copies] = (stores && knownNow(stores)) ?? []
  const finishedMs = ({ newest }: StoreState) => (newest ? Date.parse(newest.finished) : 0)
  // Without a problem, what the main store lacks was removed from it on purpose.
  if (!main?.problem) return ofMain
  const { name, newest } = copies.reduce((one, other) => (finishedMs(other) > finishedMs(one) ? other : one), main)
  if (name === mainStore || !newest || newest.backup === main.newest?.backup) return ofMain
  const [first, ...rest] = ofMain
  const elsewhere = `${newest.backup}, ${ageOf(newest.finished, now)} old, in store ${name}`
  return [elsewhere, `In ${mainStore}: ${first}`, ...rest]
}

/** Nothing about an only store that is as it should be: `sayBackups` says it all. */
export function sayStores(stores: Answer<readonly StoreState[]> | undefined, now: Date): readonly string[] {
  const states = (stores && knownNow(stores)) ?? []
  if (states.length === 1 && states[0]?.problem?.kind !== 'lost') return []
  return states.map(({ name, newest, problem }) => {
    const has = newest ? `${newest.backup}, ${ageOf(newest.finished, now)} old` : 'no good backup'
    if (problem?.kind === 'unreachable') return `${name}: can't be read`
    return `${name}: ${has}${problem ? (problem.kind === 'lost' ? '; HAS LOST A BACKUP' : '; lacks the newest') : ''}`
  })
}
