// Checks that the store is writable, and that a good backup is recent enough.

import { errorMessage } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/durations.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { atThisGate } from '../../plan/override.ts'
import type { CheckVerdict } from '../../plan/types.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { isSuspect } from '../../store/assessment.ts'
import type { AssessedBackup, BackupCatalog } from '../../store/catalog.ts'
import { findNewestGoodBackup, getNewestIntactBackup, getReasonBackupIsNotGood } from '../../store/newest-good.ts'
import { compareBackupsOldestFirst, dateBackupByName } from '../../store/order.ts'
import { suggestTrustingSigner } from '../../store/signed.ts'
import { StoreError } from '../../store/store.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getSkewCorrectedBackupTime } from '../discovery/store/backup-time.ts'
import { getBackupCatalog } from '../discovery/store/newest-backup.ts'
import type { GateCheck } from './checker.ts'

export const storeWritableCheck: GateCheck<'store-writable'> = async (_check, ctx) => {
  const backupStore = await ctx.store()
  const expected = 'a writable store'
  try {
    const storeWarnings = await backupStore.check()
    const observed = storeWarnings.length > 0 ? storeWarnings.join('; ') : 'wrote, read and deleted a test object'
    return passVerdict(observed, expected, storeWarnings.join('; '))
  } catch (error) {
    const verdict = failVerdict(errorMessage(error), expected)
    return error instanceof StoreError && error.suggestion !== undefined
      ? { ...verdict, suggestion: error.suggestion }
      : verdict
  }
}

/** If two machines' clocks differ by more than this, the age of a backup can't be determined. */
const maxSkewSeconds = 300

export const backupFreshCheck: GateCheck<'backup-fresh'> = async ({ atMost }, ctx, { run }) =>
  run.run === undefined ? checkNewestBackup(ctx, atMost) : checkOwnBackup(ctx, run.run, atMost)

async function checkNewestBackup(ctx: ClusterContext, maxAgeSeconds: number): Promise<CheckVerdict> {
  const found = await findNewestGoodBackup(await getBackupCatalog(ctx))
  const { passedOver } = found
  const hasKey = (await ctx.signing.ownKey()).kind === 'usable'
  const newestAcceptedBackup =
    passedOver.flatMap(({ assessed }) => assessed ?? []).find(candidate => isUnsignedForLackOfKey(candidate, hasKey)) ??
    getNewestIntactBackup(found)
  const [firstSkipped] = passedOver
  const noBackupText = firstSkipped ? `no backup that counts; ${firstSkipped.backup}: ${firstSkipped.why}` : 'no backup'
  const verdict = checkBackupAge(newestAcceptedBackup ?? noBackupText, maxAgeSeconds, new Date())
  const [suggestion] = suggestTrustingSigner(firstSkipped?.assessed?.signed)
  return verdict.passed || !suggestion ? verdict : { ...verdict, suggestion }
}

/**
 * Checks the age of the run's own backup. After a long pause, a backup taken in the meantime counts too, but never one
 * from before the run's own.
 */
async function checkOwnBackup(ctx: ClusterContext, backupId: string, maxAgeSeconds: number): Promise<CheckVerdict> {
  const skewCorrectedNow = await getSkewCorrectedBackupTime(ctx)
  const backupCatalog = await getBackupCatalog(ctx, { now: skewCorrectedNow })
  const ownOrReason = await findOwnBackup(backupCatalog, backupId, (await ctx.signing.ownKey()).kind === 'usable')
  const ownBackupVerdict = checkBackupAge(ownOrReason, maxAgeSeconds, skewCorrectedNow)
  if (ownBackupVerdict.passed) return ownBackupVerdict
  const newest = getNewestIntactBackup(await findNewestGoodBackup(backupCatalog))
  const hasLaterBackup =
    newest &&
    compareBackupsOldestFirst(newest, typeof ownOrReason === 'string' ? dateBackupByName(backupId) : ownOrReason) > 0
  return hasLaterBackup ? checkBackupAge(newest, maxAgeSeconds, skewCorrectedNow) : ownBackupVerdict
}

/**
 * Returns the run's backup, or why it does not count. One that is suspect, or that the store dates differently, still
 * holds what the cluster has now; `backup` reports its problem afterwards.
 */
async function findOwnBackup(
  backupCatalog: BackupCatalog,
  backupId: string,
  hasKey: boolean,
): Promise<AssessedBackup | string> {
  const catalogEntry = await backupCatalog.get(backupId)
  if (!catalogEntry || catalogEntry.kind === 'foreign') return `${backupId} is not in the store`
  const problem = getReasonBackupIsNotGood(catalogEntry)
  if (catalogEntry.kind === 'whole' && (problem?.kind === 'dated-in-future' || isSuspect(problem)))
    return { ...catalogEntry, finished: catalogEntry.manifest.finished }
  if (catalogEntry.kind === 'whole' && (!problem || isUnsignedForLackOfKey(catalogEntry, hasKey))) return catalogEntry
  return `${backupId}: ${problem?.why}`
}

/** Accepts an unsigned backup if we have no usable key, since ours are then unsigned. */
const isUnsignedForLackOfKey = ({ problem, manifest }: AssessedBackup, hasSigningKey: boolean): boolean =>
  !hasSigningKey && problem?.kind === 'untrusted' && manifest.levels.stored

/**
 * Returns a passing verdict if the backup is recent enough.
 * @param backupOrReason the backup, or the reason why there is none
 */
function checkBackupAge(backupOrReason: AssessedBackup | string, maxAgeSeconds: number, now: Date): CheckVerdict {
  const expected = `a verified backup at most ${formatDuration(maxAgeSeconds)} old`
  const suggestion = suggest`take a backup:  dcosctl backup`
  if (typeof backupOrReason === 'string') return failVerdict(backupOrReason, expected, suggestion)
  const { backup, finished, manifest, signed } = backupOrReason
  const age = (now.getTime() - Date.parse(finished)) / 1000
  if (age < -maxSkewSeconds) {
    const futureText = `${backup} is from ${formatDuration(-age)} in the future: a clock was wrong, or this host's is`
    const suggestion = 'compare the clocks of the machines that take backups'
    return {
      passed: false,
      observed: futureText,
      expected,
      suggestion,
      ...atThisGate([`${backup} is from the future`]),
    }
  }
  if (age > maxAgeSeconds)
    return {
      passed: false,
      observed: `${backup} is ${formatDuration(age)} old`,
      expected,
      suggestion,
      ...atThisGate([`${backup} is too old`]),
    }
  const observedText = `${backup}, ${manifest.objects.length} objects${signed.by === 'trusted' ? '' : ', NOT SIGNED'}`
  return passVerdict(observedText, expected)
}
