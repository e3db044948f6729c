// Checks the stored bytes of the backup that has gone longest without that. A schedule does so once a day.

import { DcosctlError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getBackupCatalog } from '../../cluster/discovery/newest-backup.ts'
import { getBackupFolder, hasRemains } from '../../store/backup-folder.ts'
import type { AssessedBackup, BackupListing } from '../../store/catalog.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { isFaultOfOneObject, type Store } from '../../store/store.ts'
import { verifyAndRecordBackup } from './verify-one.ts'
import { backupDamageError } from './verify-text.ts'

/**
 * When this host has checked backups of one store, by their names. The store itself may not know: it has no record of
 * a backup whose manifest is damaged, and a locked bucket lets no record be replaced.
 */
export type LocalVerificationTimes = Readonly<Record<string, string>>

export interface StalestVerification {
  /** The backup that was checked, or undefined if the store has none. */
  readonly backup: string | undefined
  readonly localTimes: LocalVerificationTimes
  readonly error: DcosctlError | undefined
}

/** @throws StoreError if the store does not answer */
export async function verifyStalestBackup(
  ctx: ClusterContext,
  earlierTimes: LocalVerificationTimes,
): Promise<StalestVerification> {
  const listing = await (await getBackupCatalog(ctx, { goesOnIfUnreadable: true })).all()
  const stalestFirst = orderByLastVerification(listing, earlierTimes)
  const [backup] = stalestFirst
  if (backup === undefined) return { backup, localTimes: {}, error: undefined }

  const error = await findDamage(ctx, await ctx.store(), backup)

  const stillListed = new Set(stalestFirst)
  const keptTimes = Object.entries(earlierTimes).filter(([name]) => stillListed.has(name))
  return { backup, localTimes: { ...Object.fromEntries(keptTimes), [backup]: new Date().toISOString() }, error }
}

const never = ''

function orderByLastVerification(
  { assessed, beforeRestores = [], damaged }: BackupListing,
  localTimes: LocalVerificationTimes,
): readonly string[] {
  const timesInStore = [
    ...damaged.map(({ backup }) => ({ backup, time: never })),
    ...[...assessed, ...beforeRestores]
      .filter(({ hasArchivedObjects }) => !hasArchivedObjects)
      .map(entry => ({ backup: entry.backup, time: getLastVerificationInStore(entry) })),
  ]
  return timesInStore
    .map(({ backup, time }) => ({ backup, time: getLatest(time, localTimes[backup]) }))
    .toSorted((a, b) => Number(a.time > b.time) - Number(a.time < b.time))
    .map(({ backup }) => backup)
}

function getLastVerificationInStore({ verification, lost, finished }: AssessedBackup): string {
  // Damage that the listing already shows is reported first.
  if (lost.length > 0 && !verification?.failed) return never
  // A new backup was read back. Otherwise it would always go first, and no old one would ever get its turn. A failed
  // verification counts too, for the same reason.
  return getLatest(finished, verification?.reached.stored, verification?.failed?.at)
}

const getLatest = (...isoTimes: readonly (string | undefined)[]): string =>
  isoTimes
    .filter(time => time !== undefined)
    .toSorted()
    .at(-1) ?? never

async function findDamage(ctx: ClusterContext, store: Store, backup: string): Promise<DcosctlError | undefined> {
  const request = { level: 'stored', identity: undefined, drillNode: undefined, zookeeperHome: undefined } as const
  try {
    const result = await verifyAndRecordBackup(ctx, store, backup, { ...request, record: true }, () => {})
    if (result.findings.length === 0) return undefined
    if (await wasDeletedMeanwhile(ctx, store, backup, result.manifest !== undefined)) return undefined
    return backupDamageError(store.where, [result])
  } catch (error) {
    if (!isFaultOfOneObject(error)) throw error
    if (error.kind === 'archived') return undefined
    return new DcosctlError('CHECK_FAILED', {
      what: `Backup ${backup} can't be read: ${error.message}.`,
      next: [error.suggestion ?? [], suggest`try again:  dcosctl backup verify ${backup} --level stored`].flat(),
    })
  }
}

/** Another host may prune the store at the same time. It deletes a backup's manifest first. */
async function wasDeletedMeanwhile(
  { file: { cluster } }: ClusterContext,
  store: Store,
  backup: string,
  hadManifest: boolean,
): Promise<boolean> {
  if (!hadManifest) return !(await hasRemains(store, getBackupFolder(cluster, backup)))
  const manifestNow = await readManifest(store, cluster.name, backup)
  return !('manifest' in manifestNow) && manifestNow.missing
}
