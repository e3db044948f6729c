// Repeats the retention decision right before a backup is deleted, and reads back the backups that the decision relies
// on.

import { errorMessage } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import type { RetentionRules } from '../../plan/actions/backup.ts'
import { createDamageProblem, formatDamagedObject } from '../../store/assessment.ts'
import { type AssessedBackup, type BackupMetadataCache, createBackupMetadataCache } from '../../store/catalog.ts'
import { getRestoreRecordKey } from '../../store/folders.ts'
import { shrinkLimit } from '../../store/loss.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { isFaultOfOneObject, type Store } from '../../store/store.ts'
import { readStoreClock } from '../../store/store-clock.ts'
import { findDamagedObjects } from '../../store/verify-backup.ts'
import { verifyBackupToRecordDamage } from '../verify/record-damage.ts'
import { decideRetention, listPrunable, type PruneRules } from './retention.ts'

type ReadBack =
  { readonly kind: 'intact' } | { readonly kind: 'damaged' | 'unreadable' | 'gone'; readonly reason: string }

/** Everything that one prune has read from one store so far. */
interface PruneCache {
  readonly cache: BackupMetadataCache
  readonly readBacks: Map<string, ReadBack>
  storeTime?: Promise<Date | undefined>
  listing?: { readonly backups: readonly AssessedBackup[]; usesLeft: number }
}

const getCachesByStore = oncePerContext(() => new Map<ClusterContext['store'], PruneCache>())

const getCache = (ctx: ClusterContext): PruneCache =>
  getCachesByStore(ctx).getOrInsertComputed(ctx.store, () => ({
    cache: createBackupMetadataCache(),
    readBacks: new Map(),
  }))

/** The plan fills it, so that the run need not read each manifest again. */
export const getPruneMetadataCache = (ctx: ClusterContext): BackupMetadataCache => getCache(ctx).cache

export const getPruneRules = (
  { file }: Pick<ClusterContext, 'file'>,
  retentionRules: RetentionRules,
  today = new Date(),
): PruneRules => ({
  today,
  keep: retentionRules.keep,
  zone: retentionRules.zone,
  shrinkLimit: file.checks.limits[shrinkLimit.id],
})

/** A listing serves one deletion for each this many backups in it. Otherwise a prune's time would grow with their square. */
const backupsPerUse = 50

/** Whether a restore has begun to read this backup, or one that the decisions rely on is gone. */
async function hasListingBecomeUnsafe(ctx: ClusterContext, store: Store, backup: string): Promise<boolean> {
  const { name: clusterName } = ctx.file.cluster
  const reliedOn = [...getCache(ctx).readBacks].flatMap(([name, { kind }]) => (kind === 'intact' ? name : []))
  const [restoreRecords, manifests] = await Promise.all([
    Array.fromAsync(store.list(getRestoreRecordKey(clusterName, backup))),
    Promise.all(reliedOn.map(name => readManifest(store, clusterName, name))),
  ])
  return restoreRecords.length > 0 || !manifests.every(read => 'manifest' in read)
}

async function listBeforeDeleting(
  ctx: ClusterContext,
  store: Store,
  backup: string,
): Promise<readonly AssessedBackup[]> {
  const pruneCache = getCache(ctx)
  const { cache, listing } = pruneCache
  if (listing && --listing.usesLeft > 0 && !(await hasListingBecomeUnsafe(ctx, store, backup))) return listing.backups
  const assessed = listPrunable(await (await getBackupCatalog({ ...ctx, store: async () => store }, { cache })).all())
  pruneCache.listing = { backups: assessed, usesLeft: Math.floor(assessed.length / backupsPerUse) }
  return assessed
}

/**
 * Returns the reason to keep the backup, or undefined if it may be deleted.
 * @throws StoreError if the store does not answer
 */
export async function recheckReasonToKeepBackup(
  ctx: ClusterContext,
  store: Store,
  { backup, rules }: { readonly backup: string; readonly rules: RetentionRules },
  log: (message: string) => void,
): Promise<string | undefined> {
  const pruneCache = getCache(ctx)
  const { readBacks } = pruneCache
  const listed = await listBeforeDeleting(ctx, store, backup)

  const decideRetentionAt = (asOfTime: Date, isUnreadable: (readBackResult: ReadBack | undefined) => boolean) => {
    const reassessedBackups = listed.map(listedBackup => {
      const readBackResult = readBacks.get(listedBackup.backup)
      return readBackResult?.kind === 'damaged' || readBackResult?.kind === 'gone'
        ? { ...listedBackup, problem: createDamageProblem(readBackResult.reason) }
        : listedBackup
    })
    const unreadable = new Set(listed.flatMap(entry => (isUnreadable(readBacks.get(entry.backup)) ? entry.backup : [])))
    const { decisions, reliedOn } = decideRetention(reassessedBackups, getPruneRules(ctx, rules), asOfTime, unreadable)
    const decision = decisions.find(candidate => candidate.backup === backup)
    const problemReason = reassessedBackups.find(candidate => candidate.backup === backup)?.problem?.why ?? 'it is gone'
    return { reliedOn, reason: decision ? (decision.isKept ? decision.reason : undefined) : problemReason }
  }
  const findReasonToKeep = async (asOfTime: Date): Promise<string | undefined> => {
    for (;;) {
      const { reason, reliedOn } = decideRetentionAt(asOfTime, readBackResult => readBackResult?.kind === 'unreadable')
      const nextBackupToReadBack = reliedOn.find(reliedOnBackup => !readBacks.has(reliedOnBackup.backup))
      if (reason !== undefined || !nextBackupToReadBack) return reason
      log(`reading back ${nextBackupToReadBack.backup}`)
      readBacks.set(nextBackupToReadBack.backup, await readBack(ctx, store, nextBackupToReadBack))
    }
  }

  const keepReason = await findReasonToKeep(new Date())
  if (keepReason !== undefined) return keepReason
  // This host's clock may be ahead of the store's. Reading the store's clock needs a write, so do it only if an earlier
  // time could keep the backup.
  if (decideRetentionAt(new Date(0), readResult => readResult?.kind !== 'intact').reason === undefined) return undefined
  pruneCache.storeTime ??= readStoreClock(store)
  const keepReasonByStoreClock = await findReasonToKeep((await pruneCache.storeTime) ?? new Date())
  return keepReasonByStoreClock && `${keepReasonByStoreClock}, by the store's clock`
}

/**
 * Reads a backup from the store to check that it is intact. It compares the checksums of the stored bytes, which needs
 * no key.
 */
async function readBack(ctx: ClusterContext, store: Store, { backup, manifest }: AssessedBackup): Promise<ReadBack> {
  const { name: clusterName } = ctx.file.cluster
  try {
    const damagedObjects = await findDamagedObjects(store, clusterName, manifest, manifest.objects)
    if (damagedObjects.length === 0) return { kind: 'intact' }
    if (!('manifest' in (await readManifest(store, clusterName, backup)))) return { kind: 'gone', reason: 'it is gone' }
    await verifyBackupToRecordDamage(ctx, store, backup)
    return { kind: 'damaged', reason: formatShortList(damagedObjects.map(formatDamagedObject)) }
  } catch (error) {
    if (!isFaultOfOneObject(error)) throw error
    return { kind: 'unreadable', reason: errorMessage(error) }
  }
}

/** The backups that this prune has found damaged, or could not read. */
export const getBackupsThatFailedReadBack = (
  ctx: ClusterContext,
): readonly { readonly backup: string; readonly message: string }[] =>
  [...getCache(ctx).readBacks].flatMap(([backup, outcome]) => {
    if (outcome.kind === 'damaged') return { backup, message: `is damaged: ${outcome.reason}` }
    return outcome.kind === 'unreadable' ? { backup, message: `can't be read back: ${outcome.reason}` } : []
  })
