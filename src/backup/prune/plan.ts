// Plans a prune, and shows which backups are kept or removed and why.

import { buildPruneBackupsPlan } from '../../../runbooks/prune.ts'
import { DcosctlError } from '../../base/errors.ts'
import { mapParallel } from '../../base/parallel.ts'
import { formatBytes, formatShortList } from '../../base/text/format.ts'
import { fromSuggestionValue, type Suggestion, suggest, uniqueSuggestions } from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { wrapReportLine } from '../../base/text/wrap.ts'
import { formatAge, parseDuration } from '../../cluster/config/duration.ts'
import { findAmbiguousPeriod } from '../../cluster/config/retention-period.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { isFlawedButRestorable } from '../../store/assessment.ts'
import { describeObjectLocks, getBackupFolder } from '../../store/backup-folder.ts'
import type { BackupListing } from '../../store/catalog.ts'
import { manifestFileName } from '../../store/manifest.ts'
import { compareBackupsOldestFirst } from '../../store/order.ts'
import { maxConcurrentStoreRequests } from '../../store/read-manifest.ts'
import type { Store } from '../../store/store.ts'
import { suggestTrustingSigners } from '../read/unknown-signer.ts'
import { findUploadsOutsideIncompleteBackups } from './discard-uploads.ts'
import { describeBackupsKeptInDoubt } from './kept-in-doubt.ts'
import { getPruneMetadataCache, getPruneRules } from './read-back.ts'
import { decideRetention, followsRules, listPrunable, type PruneRules, type RetentionDecision } from './retention.ts'

export interface PrunePlan {
  readonly plan: DcosPlan
  /** A decision for each backup, oldest first. Backups under the store's own object lock count as kept. */
  readonly decisions: readonly RetentionDecision[]
  readonly listing: BackupListing
  readonly takenAt: ReadonlyMap<string, Date>
  /** Backups to delete whose protection has expired by this host's clock, but perhaps not by the store's. */
  readonly clockDependentBackups: ReadonlySet<string>
}

/**
 * Plans which backups the retention rules delete.
 * @throws DcosctlError USAGE if the cluster file has no `retention`, or an ambiguous one; StoreError
 */
export async function planPrune(ctx: ClusterContext, now: Date): Promise<PrunePlan> {
  const { cluster, retention } = ctx.file
  if (!retention) {
    throw new DcosctlError('USAGE', {
      what: 'The cluster file has no `retention` section, so dcosctl does not know which backups to keep.',
      state: 'Nothing was deleted.',
      next: [suggest`add one, for example:  retention: { keep: { last: 3, daily: 14, weekly: 8, monthly: 12 } }`],
    })
  }
  const { keep, zone } = retention
  const spellings = findAmbiguousPeriod(keep.within)
  if (spellings) {
    throw new DcosctlError('USAGE', {
      what: `retention.keep.within is ${keep.within}, which could mean minutes or months.`,
      state: 'Nothing was deleted.',
      next: [`write \`${spellings.months}\` or \`${spellings.minutes}\` in the cluster file`],
    })
  }
  const leftoverGraceSeconds = parseDuration(retention.leftoversAfter) ?? 0
  const store = await ctx.store()
  const backupListing = await (await getBackupCatalog(ctx, { now, cache: getPruneMetadataCache(ctx) })).all()
  const pruneRules = getPruneRules(ctx, retention, now)
  const retentionResult = decideRetention(listPrunable(backupListing), pruneRules, now)
  const isPastGracePeriod = (writtenAt: Date) => now.getTime() - writtenAt.getTime() >= leftoverGraceSeconds * 1000
  const formatAgeOfWrite = (writtenAt: Date) => formatAge(writtenAt, now, 1)
  const { decisions, areLocksHidden } = await respectObjectLocks(ctx, store, retentionResult.decisions)
  const toDelete = decisions.filter(({ isKept }) => !isKept)
  const namesKeptAtLastWrite = keptAtLastWrite(backupListing, pruneRules, now)
  const clockDependentNames = toDelete.map(({ backup }) => backup).filter(backup => namesKeptAtLastWrite.has(backup))
  const oldIncompleteBackups = backupListing.leftovers.filter(({ lastWrite }) => isPastGracePeriod(lastWrite))
  const staleUploads = (await findUploadsOutsideIncompleteBackups(store, cluster, backupListing)).filter(({ since }) =>
    isPastGracePeriod(since),
  )
  const versioningCaveat = await store.staysAfterRemoval()
  const plan = buildPruneBackupsPlan({
    cluster,
    store: store.where,
    rules: { keep, zone },
    leftoversAfterSeconds: leftoverGraceSeconds,
    remove: toDelete,
    leftovers: oldIncompleteBackups.map(({ backup: backupName, bytes: leftoverBytes, lastWrite }) => ({
      backupName,
      description: `${formatBytes(leftoverBytes)}, last write ${formatAgeOfWrite(lastWrite)} ago`,
    })),
    uploads: [...new Set(staleUploads.map(({ key }) => key))],
    notes: [
      ...omitFalse(
        toDelete.length > 0 &&
          retentionResult.reliedOn.length > 0 &&
          `Before anything is deleted, dcosctl reads back ${formatShortList(retentionResult.reliedOn.map(({ backup }) => backup))}`,
        clockDependentNames.length > 0 &&
          `The days for which ${formatShortList(clockDependentNames)} must be kept are over by this host's clock. Before it deletes, dcosctl asks the store for the time`,
      ),
      ...notesOnKept(backupListing, now),
      ...backupListing.leftovers
        .filter(({ lastWrite }) => !isPastGracePeriod(lastWrite))
        .map(
          ({ backup: backupName, lastWrite }) =>
            `${backupName} is incomplete: interrupted or still being written. Last write ${formatAgeOfWrite(lastWrite)} ago, deleted after ${retention.leftoversAfter}`,
        ),
      ...omitFalse(versioningCaveat?.message ?? false, areLocksHidden && hiddenLocks),
    ],
  })
  const takenAt = new Map(
    listPrunable(backupListing).map(assessedBackup => [assessedBackup.backup, assessedBackup.takenAt]),
  )
  return { plan, decisions, listing: backupListing, takenAt, clockDependentBackups: new Set(clockDependentNames) }
}

/**
 * Returns the backups that would be kept at the time of the store's last write. Reading the store's clock needs a
 * write, and a listing shows only that its clock has passed that time.
 */
function keptAtLastWrite(listing: BackupListing, rules: PruneRules, now: Date): ReadonlySet<string> {
  const assessed = listPrunable(listing)
  const lastStoreWriteEpochMs = assessed.reduce((latestMs, { written }) => Math.max(latestMs, written.getTime()), 0)
  if (lastStoreWriteEpochMs >= now.getTime()) return new Set()
  const { decisions } = decideRetention(assessed, rules, new Date(lastStoreWriteEpochMs))
  return new Set(decisions.flatMap(({ backup, isKept }) => (isKept ? backup : [])))
}

const hiddenLocks =
  'Whether backups are locked is unknown: allow s3:GetObjectRetention, or set objectLock in the cluster file. A locked backup that is deleted stays as an old version'

/** Marks locked backups as kept. A backup's object lock is detected in advance, by querying its manifest. */
async function respectObjectLocks(
  { file }: ClusterContext,
  store: Store,
  retentionDecisions: readonly RetentionDecision[],
): Promise<{ readonly decisions: readonly RetentionDecision[]; readonly areLocksHidden: boolean }> {
  const lockExpiries = await mapParallel(retentionDecisions, maxConcurrentStoreRequests, async ({ isKept, backup }) =>
    isKept ? undefined : store.keptUntil(getBackupFolder(file.cluster, backup) + manifestFileName),
  )
  return {
    decisions: retentionDecisions.map((decision, decisionIndex) => {
      const objectLockReason = describeObjectLocks([lockExpiries[decisionIndex]])
      return objectLockReason === undefined ? decision : { ...decision, isKept: true, reason: objectLockReason }
    }),
    areLocksHidden: lockExpiries.includes('unknown'),
  }
}

function notesOnKept(listing: BackupListing, now: Date): readonly Suggestion[] {
  const { assessed, foreign } = listing
  const backupProblems = listPrunable(listing)
    .filter(backup => !followsRules(backup))
    .flatMap(({ backup, problem }) => (problem ? { backup, ...problem } : []))
  const newestGoodBackup = assessed.findLast(({ problem }) => !problem)
  // A flawed but restorable backup may be the best available until a newer good backup exists.
  const areFlawedSuperseded =
    newestGoodBackup &&
    assessed.every(backup => !isFlawedButRestorable(backup) || compareBackupsOldestFirst(newestGoodBackup, backup) > 0)
  const notes = omitFalse<Suggestion>(
    ...backupProblems.map(
      ({ backup: backupName, kind: problemKind, why: whyIgnored }) =>
        `${backupName} is ${problemKind === 'damaged' ? 'damaged. It is ' : ''}kept, and the rules ignore it: ${whyIgnored}`,
    ),
    ...suggestTrustingSigners(listing),
    backupProblems.some(({ kind }) => kind === 'untrusted') &&
      suggest`If one of them is yours, sign it (--all signs all that have no signature):  dcosctl backup sign NAME --reason '…'`,
    backupProblems.length > 0 &&
      (areFlawedSuperseded
        ? suggest`When you no longer need one of them, delete it:  dcosctl backup remove NAME --reason '…'`
        : suggest`Delete none of them before you have a newer good backup:  dcosctl backup`),
    backupProblems.some(({ kind }) => kind === 'dated-in-future') &&
      suggest`Compare the clocks of this host and the store:  timedatectl`,
    ...foreign.map(({ backup, clusterId }) => `${backup} is kept: it belongs to cluster ${clusterId}`),
    ...describeBackupsKeptInDoubt(listing, now),
  )
  return uniqueSuggestions(notes.toReversed()).toReversed()
}

export function formatPruneTable({ plan, decisions, takenAt, clockDependentBackups }: PrunePlan, now: Date): string {
  const tableRows = decisions.map(({ backup: backupName, isKept, reason }) => [
    isKept ? 'keep' : 'delete',
    backupName,
    formatAge(takenAt.get(backupName) ?? now, now, 1),
    clockDependentBackups.has(backupName) ? `${reason}; only if the store's clock agrees` : reason,
  ])
  // The name of a backup from before a restore is longer than the others.
  const columnWidths = [6, decisions.reduce((width, { backup }) => Math.max(width, backup.length), 0), 9]
  const leftoverTitles = plan.stages.flatMap(({ id, parts }) => (id === 'clear' ? parts.map(({ title }) => title) : []))
  const footerLines = [...leftoverTitles, ...plan.notes.filter(({ topic }) => !topic).map(fromSuggestionValue)].flatMap(
    footerNote => wrapReportLine(typeof footerNote === 'string' ? `${footerNote}.` : footerNote),
  )
  const headline = `${plan.title}: ${clockDependentBackups.size > 0 ? 'up to ' : ''}${tableRows.filter(([keepOrDelete]) => keepOrDelete === 'delete').length} of ${tableRows.length} will be deleted.`
  return [
    headline,
    ...(tableRows.length === 0
      ? []
      : ['', formatTable(['', 'backup', 'age', 'reason'], tableRows, columnWidths, false)]),
    ...(footerLines.length === 0 ? [] : ['', ...footerLines]),
  ].join('\n')
}
