// Assesses a new backup, copies it to the other stores, and reports what it lacks and which stores lack it.

import {
  type BackupCopyResult,
  copyMissedBackupsToMainStore,
  copyNewBackup,
  describeFailedCopies,
  toFailedCopyResult,
} from '../../backup/copy/copy.ts'
import { findAndDescribeLostBackups } from '../../backup/copy/lost-backups.ts'
import type { Warn } from '../../backup/create/warnings.ts'
import { formatDoubtful, suggestAboutDoubts, suggestAboutLosses } from '../../backup/read/loss-advice.ts'
import { describeBackupWarnings, describeOddMembers } from '../../backup/read/restorable-text.ts'
import { DcosctlError } from '../../base/errors.ts'
import type { ProblemWithSuggestions } from '../../base/findings.ts'
import { type Suggestion, suggest, toStoredSuggestion, uniqueSuggestions } from '../../base/text/suggestion.ts'
import { withClusterFromFile } from '../../cli/open-cluster.ts'
import { type ClusterFile, mainStoreName } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore } from '../../cluster/context/stores.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { recordPendingCopyToMainStore } from '../../cluster/discovery/store/written-backups.ts'
import { type BackupAssessment, isSuspect, type ManifestWithIntegrityInfo } from '../../store/assessment.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import { daysKeptAfterDoubt, listNewDoubts } from '../../store/doubts.ts'
import { describeBackupGaps } from '../../store/gaps.ts'
import { describeLosses } from '../../store/loss.ts'
import type { Manifest } from '../../store/manifest.ts'
import { lacksZookeeperMajority } from '../../store/restorable.ts'
import { getRunError } from '../reports/explain-outcome.ts'
import type { BackupRunResult, StoreFailoverResult } from './fail-over.ts'

export interface BackupOutcome {
  readonly result: BackupRunResult
  /** Set if the run did not finish. */
  readonly runError?: DcosctlError
  /** The new backup, if it could be read. */
  readonly backup?: AssessedBackup | undefined
  readonly warningTexts: readonly string[]
  /** Set if the backup lacks a part, or a store lacks the backup. */
  readonly gapError?: DcosctlError | undefined
}

/** If the run has finished, warns about its backup and copies it to the other stores. */
export async function assessAndCopyBackup(
  clusterFile: ClusterFile,
  environment: NodeJS.ProcessEnv,
  runResult: BackupRunResult,
  warn: Warn,
): Promise<BackupOutcome> {
  const runError = getRunError(runResult)
  if (runError) return { result: runResult, runError, warningTexts: [] }
  const backup = await readNewBackup(clusterFile, environment, runResult)
  const warnings = backup
    ? [...describeBackupWarnings(backup.manifest), ...describeOddMembers(backup.manifest.objects)]
    : []
  for (const warning of warnings) warn(warning, { repeats: true })
  const doubts = backup ? listNewDoubts(backup.manifest) : []
  if (doubts.length > 0) {
    const text = `${formatDoubtful(runResult.run, doubts)}. Prune keeps the backup from before for ${daysKeptAfterDoubt} days.`
    warn(text, { repeats: true, next: suggestAboutDoubts(clusterFile, doubts, runResult.stores.used) })
  }
  const gapError = await copyBackupAndReportGaps(clusterFile, environment, backup, runResult.stores)
  return { result: runResult, backup, warningTexts: warnings.map(toStoredSuggestion), gapError }
}

/**
 * Reads the new backup from the store. Returns undefined if the store does not answer, since the run has already
 * reported that the backup exists.
 */
async function readNewBackup(
  clusterFile: ClusterFile,
  environment: NodeJS.ProcessEnv,
  { run: runName, stores: failover }: BackupRunResult,
): Promise<AssessedBackup | undefined> {
  const readEntry = async (ctx: ClusterContext) =>
    (await getBackupCatalog(getContextForStore(ctx, failover.used))).get(runName)
  const entry = await withClusterFromFile(clusterFile, readEntry, environment).catch(() => undefined)
  return entry?.kind === 'whole' ? entry : undefined
}

/**
 * Copies a new backup to the other stores. Returns an error, or undefined if the backup is complete and in every store.
 * @param newBackup undefined if the store has stopped answering
 */
export async function copyBackupAndReportGaps(
  clusterFile: ClusterFile,
  environment: NodeJS.ProcessEnv,
  newBackup: (BackupAssessment & ManifestWithIntegrityInfo) | undefined,
  stores: StoreFailoverResult,
): Promise<DcosctlError | undefined> {
  if (!newBackup) {
    const noAnswerMessage =
      'The backup was taken, but the store no longer answers. Whether it lacks something is unknown, and it is in no other store.'
    return incompleteBackupError([noAnswerMessage], [suggest`look at it:  dcosctl backup list`])
  }
  const { manifest, losses: dataLosses } = newBackup
  const problem = isSuspect(newBackup.problem) ? undefined : newBackup.problem
  const missingDataSentences = [
    ...describeBackupGaps(manifest),
    ...(lacksZookeeperMajority(manifest)
      ? [`${manifest.backup} may lack data: the ZooKeeper servers disagree, and no majority has the same.`]
      : []),
    ...(manifest.notCompared
      ? [`${manifest.backup} was not compared with earlier ones: ${manifest.notCompared}.`]
      : []),
    ...(problem ? [`${manifest.backup} does not count: ${problem.why}.`] : []),
  ]
  const { results, losses } = await withClusterFromFile(
    clusterFile,
    ctx =>
      copyToOtherStores(ctx, manifest, problem?.kind === 'untrusted' ? { ...stores, copyTargetStores: [] } : stores),
    environment,
  )
  const failed = describeFailedCopies(results)
  const problemTexts = [
    ...missingDataSentences.map(missingDataSentence => `Backup ${missingDataSentence}`),
    ...(dataLosses.length > 0 ? [`Backup ${manifest.backup} is suspect: it ${describeLosses(dataLosses)}.`] : []),
    ...describeFailedStores(stores),
    ...(stores.failedStores.length > 0 ? [`Backup ${manifest.backup} went to ${stores.used} instead.`] : []),
    ...failed.what,
    ...losses.map(({ message }) => message),
  ]
  const suggestions = uniqueSuggestions([
    ...stores.failedStores.flatMap(({ suggestion }) => suggestion ?? []),
    ...failed.next,
  ])
  if (problemTexts.length === 0) return undefined
  return incompleteBackupError(problemTexts, [
    ...(problem?.kind === 'untrusted'
      ? [suggest`repair the signing key, then sign it:  dcosctl backup sign ${manifest.backup} --reason '…'`]
      : []),
    ...(missingDataSentences.length > (problem?.kind === 'untrusted' ? 1 : 0)
      ? [suggest`see what is wrong:  dcosctl check`, suggest`then take another backup:  dcosctl backup`]
      : []),
    ...suggestAboutLosses(clusterFile, dataLosses, { store: stores.used }),
    ...(failed.what.length + stores.failedStores.length > 0
      ? [...suggestions, suggest`then copy it:  dcosctl backup copy`]
      : []),
    ...losses.flatMap(loss => loss.suggestions),
  ])
}

export const describeFailedStores = ({ failedStores }: StoreFailoverResult): readonly string[] =>
  failedStores.map(({ name, message }) => `Store ${name} can't be used: ${message}.`)

async function copyToOtherStores(
  ctx: ClusterContext,
  manifest: Manifest,
  { used, copyTargetStores }: StoreFailoverResult,
): Promise<{ readonly results: readonly BackupCopyResult[]; readonly losses: readonly ProblemWithSuggestions[] }> {
  const { backup: backupName } = manifest
  if (used !== mainStoreName) await recordPendingCopyToMainStore(ctx, backupName)
  const copyResults = await copyNewBackup(getContextForStore(ctx, used), manifest, copyTargetStores)
  const copiedTo = copyResults.flatMap(({ to, status }) => (status === 'copied' ? to : []))
  const caughtUp =
    used === mainStoreName
      ? await copyMissedBackupsToMainStore(ctx, copiedTo, { newBackup: backupName }).catch(error => [
          toFailedCopyResult(mainStoreName, error),
        ])
      : []
  return { results: [...copyResults, ...caughtUp], losses: await findAndDescribeLostBackups(ctx, [used, ...copiedTo]) }
}

/** Creates the error for a backup that is kept but lacks a part or a copy. */
const incompleteBackupError = (what: readonly string[], next: readonly Suggestion[]): DcosctlError =>
  new DcosctlError('CHECK_FAILED', { what, state: 'The backup is kept.', next })
