// Checks every store: whether it answers, its newest good backup, and which backups it lacks or has lost.

import { errorMessage, findErrorSuggestion } from '../../base/errors.ts'
import type { ProblemWithSuggestions } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { mainStoreName } from '../../cluster/config/schema.ts'
import type { BackupStoreContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore, listStoreNames, suggestInStore, withStoreTimeLimit } from '../../cluster/context/stores.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import { findNewestGoodBackup, type NewestGoodBackupResult } from '../../store/newest-good.ts'
import { compareBackupsOldestFirst } from '../../store/order.ts'
import { wasBackupRemovedOnPurpose } from '../../store/removed.ts'
import { describeLostBackup, findLostBackup } from './lost-backups.ts'

export interface StoreHealthStatus {
  readonly name: string
  /** The store's newest good backup. Undefined if the store can't be read. */
  readonly newest?: { readonly backup: string; readonly finished: string } | null
  /** True if this store is not the main one, and the backup name `latest` resolves to this store's newest backup. */
  readonly hasLatest?: true
  readonly problem: (ProblemWithSuggestions & { readonly kind: 'unreachable' | 'lost' | 'behind' }) | null
}

export interface StoresOverview {
  /** The state of each store, starting with the main store. */
  readonly states: readonly StoreHealthStatus[]
  /**
   * The newest good backup across all stores, and its store. If there is none, the result for the main store, or the
   * reason why it can't be read.
   */
  readonly best:
    | (NewestGoodBackupResult & { readonly name: string; readonly location: string })
    | { readonly unknown: string }
}

type StoreContents = NewestGoodBackupResult & {
  readonly name: string
  readonly location: string
  readonly loss: ProblemWithSuggestions | undefined
}
type StoreProbe = StoreContents | { readonly name: string; readonly error: unknown }

/** Queries all stores. A store that fails is reported in the result instead of throwing. */
export async function inspectStores(ctx: BackupStoreContext): Promise<StoresOverview> {
  const inspectStoreOrError = (name: string): Promise<StoreProbe> =>
    withStoreTimeLimit(inspectStore(getContextForStore(ctx, name), name)).catch((error: unknown) => ({ name, error }))
  const [mainProbe, ...copies] = await Promise.all([
    inspectStoreOrError(mainStoreName),
    ...listStoreNames(ctx).slice(1).map(inspectStoreOrError),
  ])
  const best = copies.reduce((probe, rival) => (isNewer(newestIn(rival), newestIn(probe)) ? rival : probe), mainProbe)
  const storeStates = await Promise.all(
    [mainProbe, ...copies].map(probe => toStoreState(getContextForStore(ctx, probe.name), probe, best)),
  )
  // Another store provides `latest` only if the main store has a problem. Otherwise the newer backup was removed from
  // the main store on purpose.
  const storeNameForLatest = best !== mainProbe && storeStates[0]?.problem ? best.name : undefined
  return {
    states: storeStates.map(state => (state.name === storeNameForLatest ? { ...state, hasLatest: true } : state)),
    best: 'error' in best ? { unknown: errorMessage(best.error) } : best,
  }
}

/** Returns the state of each store, or an empty list if the cluster file has no store. */
export const getStoreHealthStatuses = async (ctx: BackupStoreContext): Promise<readonly StoreHealthStatus[]> =>
  ctx.file.store ? (await inspectStores(ctx)).states : []

async function inspectStore(ctx: BackupStoreContext, name: string): Promise<StoreContents> {
  const [newest, loss] = await Promise.all([getBackupCatalog(ctx).then(findNewestGoodBackup), findLostBackup(ctx)])
  return { ...newest, name, location: (await ctx.store()).where, loss: loss && (await describeLostBackup(ctx, loss)) }
}

const newestIn = (probe: StoreProbe): AssessedBackup | undefined => ('error' in probe ? undefined : probe.newest)

const isNewer = (candidateBackup: AssessedBackup | undefined, otherBackup: AssessedBackup | undefined): boolean =>
  candidateBackup !== undefined &&
  (otherBackup === undefined ||
    (candidateBackup.backup !== otherBackup.backup && compareBackupsOldestFirst(candidateBackup, otherBackup) > 0))

async function toStoreState(ctx: BackupStoreContext, probe: StoreProbe, best: StoreProbe): Promise<StoreHealthStatus> {
  const { name } = probe
  if ('error' in probe) {
    const suggestions = [
      findErrorSuggestion(probe.error) ?? suggestInStore(name, suggest`see what to do:  dcosctl backup list`),
    ]
    return {
      name,
      problem: {
        kind: 'unreachable',
        message: `Store ${name} can't be read: ${errorMessage(probe.error)}.`,
        suggestions,
      },
    }
  }
  const newest = probe.newest ? { backup: probe.newest.backup, finished: probe.newest.finished } : null
  if (probe.loss) return { name, newest, problem: { kind: 'lost', ...probe.loss } }
  const missingBackupName = isNewer(newestIn(best), probe.newest) ? newestIn(best)?.backup : undefined
  if (
    missingBackupName === undefined ||
    (await wasBackupRemovedOnPurpose(await ctx.store(), ctx.file.cluster.name, missingBackupName).catch(() => false))
  )
    return { name, newest, problem: null }
  const message = `Store ${name} lacks a good copy of the newest backup, ${missingBackupName}, which is in ${best.name}.`
  return {
    name,
    newest,
    problem: { kind: 'behind', message, suggestions: [suggest`fill the gap:  dcosctl backup copy`] },
  }
}
