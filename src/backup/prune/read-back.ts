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

/** The plan fills this cache, so that the run need not read each manifest again. */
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

/**
 * A listing of 500 backups serves 10 deletions. With a new listing for each deletion, a prune's time would grow with the
 * square of their number.
 */
const backupsPerUse = 50

/** An old listing is unsafe if a restore has begun to read this backup, or a backup that was read back intact is gone. */
async function hasListingBecomeUnsafe(ctx: ClusterContext, store: Store, backup: string): Promise<boolean> {
  const { name: clusterName } = ctx.file.cluster
  const reliedOn = [...getCache(ctx).readBacks].filter(([, { kind }]) => kind === 'intact').map(([name]) => name)
  const [restoreRecords, manifests] = await Promise.all([
    Array.fromAsync(store.list(getRestoreRecordKey(clusterName, backup))),
    Promise.all(reliedOn.map(name => readManifest(store, clusterName, name))),
  ])
  return restoreRecords.length > 0 || !manifests.every(read => 'manifest' in read)
}

/** Lists the store again, unless the last listing has a use left and is still safe. */
async function listBeforeDeleting(
  ctx: ClusterContext,
  store: Store,
  backup: string,
): Promise<readonly AssessedBackup[]> {
  const pruneCache = getCache(ctx)
  const { cache, listing } = pruneCache
  if (listing) {
    listing.usesLeft--
    if (listing.usesLeft > 0 && !(await hasListingBecomeUnsafe(ctx, store, backup))) return listing.backups
  }

  const catalog = await getBackupCatalog({ ...ctx, store: async () => store }, { cache })
  const assessed = listPrunable(await catalog.all())
  pruneCache.listing = { backups: assessed, usesLeft: Math.floor(assessed.length / backupsPerUse) }
  return assessed
}

/**
 * Returns the reason to keep the backup, or undefined if it may be deleted: by this host's clock, and by the store's.
 * @throws StoreError if the store does not answer
 */
export async function recheckReasonToKeepBackup(
  ctx: ClusterContext,
  store: Store,
  { backup, rules }: { readonly backup: string; readonly rules: RetentionRules },
  log: (message: string) => void,
): Promise<string | undefined> {
  const pruneCache = getCache(ctx)
  const listed = await listBeforeDeleting(ctx, store, backup)
  const recheck: Recheck = { ctx, store, backup, rules, listed, readBacks: pruneCache.readBacks, log }

  const keepReason = await findReasonToKeep(recheck, new Date())
  if (keepReason !== undefined) return keepReason

  // This host's clock may be ahead of the store's. Reading the store's clock needs a write, so do it only if an earlier
  // time could keep the backup.
  if (!couldEarlierTimeKeep(recheck)) return undefined
  pruneCache.storeTime ??= readStoreClock(store)
  const keepReasonByStoreClock = await findReasonToKeep(recheck, (await pruneCache.storeTime) ?? new Date())
  return keepReasonByStoreClock && `${keepReasonByStoreClock}, by the store's clock`
}

/** The question whether `backup` may be deleted, with all that the answer needs. */
interface Recheck {
  readonly ctx: ClusterContext
  readonly store: Store
  readonly backup: string
  readonly rules: RetentionRules
  readonly listed: readonly AssessedBackup[]
  readonly readBacks: PruneCache['readBacks']
  readonly log: (message: string) => void
}

/**
 * Lets the backup go only once every backup that the decision relies on has been read back. A read-back that fails changes
 * the decision, so it is made again after each.
 */
async function findReasonToKeep(recheck: Recheck, asOfTime: Date): Promise<string | undefined> {
  const { ctx, store, readBacks, log } = recheck
  for (;;) {
    const { reason, reliedOn } = decideAt(recheck, asOfTime, result => result?.kind === 'unreadable')
    const nextBackupToReadBack = reliedOn.find(reliedOnBackup => !readBacks.has(reliedOnBackup.backup))
    if (reason !== undefined || !nextBackupToReadBack) return reason

    log(`reading back ${nextBackupToReadBack.backup}`)
    readBacks.set(nextBackupToReadBack.backup, await readBack(ctx, store, nextBackupToReadBack))
  }
}

/** Assumes what keeps the most: that no protection has expired, and that only the backups found intact can be read. */
const couldEarlierTimeKeep = (recheck: Recheck): boolean =>
  decideAt(recheck, new Date(0), result => result?.kind !== 'intact').reason !== undefined

/** Decides with what the read-backs have shown so far. `reason` is undefined if the backup may be deleted. */
function decideAt(
  { ctx, backup, rules, listed, readBacks }: Recheck,
  asOfTime: Date,
  isUnreadable: (result: ReadBack | undefined) => boolean,
): { readonly reason: string | undefined; readonly reliedOn: readonly AssessedBackup[] } {
  const reassessed = listed.map(one => withDamageFound(one, readBacks.get(one.backup)))
  const unreadable = new Set(listed.map(one => one.backup).filter(name => isUnreadable(readBacks.get(name))))
  const { decisions, reliedOn } = decideRetention(reassessed, getPruneRules(ctx, rules), asOfTime, unreadable)

  const decision = decisions.find(one => one.backup === backup)
  if (decision) return { reliedOn, reason: decision.isKept ? decision.reason : undefined }

  // The rules decide only about good backups. A backup without a decision has a problem or is gone, and is left alone.
  const problem = reassessed.find(one => one.backup === backup)?.problem
  return { reliedOn, reason: problem?.why ?? 'it is gone' }
}

function withDamageFound(backup: AssessedBackup, result: ReadBack | undefined): AssessedBackup {
  if (result?.kind !== 'damaged' && result?.kind !== 'gone') return backup
  return { ...backup, problem: createDamageProblem(result.reason) }
}

/**
 * Reads a backup from the store to check that it is intact. The checksums are those of the stored bytes, so no key is
 * needed.
 */
async function readBack(ctx: ClusterContext, store: Store, { backup, manifest }: AssessedBackup): Promise<ReadBack> {
  const { name: clusterName } = ctx.file.cluster
  try {
    const damagedObjects = await findDamagedObjects(store, clusterName, manifest, manifest.objects)
    if (damagedObjects.length === 0) return { kind: 'intact' }

    // Objects are also missing if somebody has removed the backup meanwhile, which is no damage to record.
    const manifestNow = await readManifest(store, clusterName, backup)
    if (!('manifest' in manifestNow)) return { kind: 'gone', reason: 'it is gone' }

    await verifyBackupToRecordDamage(ctx, store, backup)
    return { kind: 'damaged', reason: formatShortList(damagedObjects.map(formatDamagedObject)) }
  } catch (error) {
    if (!isFaultOfOneObject(error)) throw error
    return { kind: 'unreadable', reason: errorMessage(error) }
  }
}

/** The backups that this prune has found damaged, or could not read. */
export function getBackupsThatFailedReadBack(
  ctx: ClusterContext,
): readonly { readonly backup: string; readonly message: string }[] {
  const failures: { backup: string; message: string }[] = []
  for (const [backup, outcome] of getCache(ctx).readBacks) {
    if (outcome.kind === 'damaged') failures.push({ backup, message: `is damaged: ${outcome.reason}` })
    if (outcome.kind === 'unreadable') failures.push({ backup, message: `can't be read back: ${outcome.reason}` })
  }
  return failures
}
