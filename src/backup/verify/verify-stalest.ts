// Checks the stored bytes of the backup that has gone longest without that. A schedule does so once a day.

import { DcosctlError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { getBackupFolder, hasRemains } from '../../store/backup-folder.ts'
import type { AssessedBackup, BackupListing } from '../../store/catalog.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { isFaultOfOneObject, type Store } from '../../store/store.ts'
import { verifyAndRecordBackup } from './verify-one.ts'
import { backupDamageError } from './verify-text.ts'

/**
 * What this host has found in one store, by the backups' names. The store itself may not know: it has no record of a
 * backup whose manifest is damaged, and a locked bucket lets no record be replaced.
 */
export type LocalVerifications = Readonly<Record<string, { readonly at: string; readonly isDamaged: boolean }>>

export interface StalestVerification {
  /** The backup that was checked, or undefined if the store has none to check. */
  readonly backup: string | undefined
  readonly local: LocalVerifications
  readonly error: DcosctlError | undefined
}

/** @throws StoreError if the store does not answer */
export async function verifyStalestBackup(
  ctx: ClusterContext,
  earlier: LocalVerifications,
): Promise<StalestVerification> {
  const candidates = listCandidates(await (await getBackupCatalog(ctx, { goesOnIfUnreadable: true })).all())
  const stillListed = new Set(candidates.map(({ backup }) => backup))
  const local = Object.fromEntries(Object.entries(earlier).filter(([name]) => stillListed.has(name)))

  const backup = findStalest(candidates, local)
  if (backup === undefined) return { backup, local, error: undefined }

  const { isDamaged, error } = await checkStoredBytes(ctx, await ctx.store(), backup)
  return { backup, local: { ...local, [backup]: { at: new Date().toISOString(), isDamaged } }, error }
}

const never = ''

interface Candidate {
  readonly backup: string
  /** When its bytes were last found intact, as far as the store knows. */
  readonly intactAt: string
}

/** Leaves out archived backups, and those whose damage the store has on record: that was reported when it was found. */
function listCandidates({ assessed, beforeRestores = [], damaged }: BackupListing): readonly Candidate[] {
  const readable = [...assessed, ...beforeRestores].filter(
    ({ hasArchivedObjects, verification }) => !hasArchivedObjects && verification?.failed?.level !== 'stored',
  )
  return [
    ...damaged.map(({ backup }) => ({ backup, intactAt: never })),
    ...readable.map(entry => ({ backup: entry.backup, intactAt: getLastTimeIntact(entry) })),
  ]
}

function getLastTimeIntact({ verification, lost, finished }: AssessedBackup): string {
  // Damage that the listing already shows is reported first.
  if (lost.length > 0) return never
  // A new backup was read back. Otherwise it would always go first, and no old one would ever get its turn.
  return getLater(finished, verification?.reached.stored ?? never)
}

function findStalest(candidates: readonly Candidate[], local: LocalVerifications): string | undefined {
  let stalest: { readonly backup: string; readonly time: string } | undefined
  for (const { backup, intactAt } of candidates) {
    const { at = never, isDamaged = false } = local[backup] ?? {}
    // Damage is reported once, unless the backup has passed a verification since.
    if (isDamaged && at > intactAt) continue

    const time = getLater(intactAt, at)
    if (!stalest || time < stalest.time) stalest = { backup, time }
  }
  return stalest?.backup
}

const getLater = (isoTime: string, other: string): string => [isoTime, other].toSorted().at(-1) ?? never

async function checkStoredBytes(
  ctx: ClusterContext,
  store: Store,
  backup: string,
): Promise<{ readonly isDamaged: boolean; readonly error: DcosctlError | undefined }> {
  const noFault = { isDamaged: false, error: undefined }
  const request = { level: 'stored', identity: undefined, drillNode: undefined, zookeeperHome: undefined } as const
  try {
    const result = await verifyAndRecordBackup(ctx, store, backup, { ...request, record: true }, () => {})
    if (result.findings.length === 0) return noFault
    if (await wasDeletedMeanwhile(ctx, store, backup, result.manifest !== undefined)) return noFault

    const error = backupDamageError(store.where, [result])?.withSuggestions([
      suggest`see whether others are damaged:  dcosctl backup verify --all --level stored`,
      suggest`no prune deletes it; when you no longer need it:  dcosctl backup remove ${backup} --reason '…'`,
    ])
    return { isDamaged: true, error }
  } catch (cause) {
    if (!isFaultOfOneObject(cause)) throw cause
    if (cause.kind === 'archived') return noFault

    const error = new DcosctlError('CHECK_FAILED', {
      what: `Backup ${backup} can't be read: ${cause.message}.`,
      next: [cause.suggestion ?? [], suggest`try again:  dcosctl backup verify ${backup} --level stored`].flat(),
    })
    return { isDamaged: false, error }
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
