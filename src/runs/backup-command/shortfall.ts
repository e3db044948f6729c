// Copies a new backup to the other stores, and reports what it lacks and which stores lack it.

import {
  type BackupCopyResult,
  copyMissedBackupsToMainStore,
  copyNewBackup,
  describeFailedCopies,
  toFailedCopyResult,
} from '../../backup/copy/copy.ts'
import { findAndDescribeLostBackups, type StoreProblem } from '../../backup/copy/lost-backups.ts'
import { recordPendingCopyToMainStore } from '../../backup/copy/written-backups.ts'
import { DcosctlError } from '../../base/errors.ts'
import { type ClusterFile, mainStoreName } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore } from '../../cluster/context/stores.ts'
import { withClusterFromFile } from '../../cluster/open.ts'
import type { BackupAssessment, ManifestWithIntegrityInfo } from '../../store/assessment.ts'
import { describeBackupGaps } from '../../store/gaps.ts'
import type { Manifest } from '../../store/manifest.ts'
import { lacksZookeeperMajority } from '../../store/restorable.ts'
import type { StoreFailoverResult } from './fail-over.ts'

/**
 * Copies a new backup to the other stores. Returns an error, or undefined if the backup is complete and in every store.
 * @param backup undefined if the store has stopped answering
 */
export async function copyBackupAndReportGaps(
  file: ClusterFile,
  environment: NodeJS.ProcessEnv,
  backup: (BackupAssessment & ManifestWithIntegrityInfo) | undefined,
  stores: StoreFailoverResult,
): Promise<DcosctlError | undefined> {
  if (!backup) {
    const what =
      'The backup was taken, but the store no longer answers. Whether it lacks something is unknown, and it is in no other store.'
    return incompleteBackupError(file, [what], ['look at it:  dcosctl backup list'])
  }
  const { manifest, problem } = backup
  const gaps = [
    ...describeBackupGaps(manifest),
    ...(lacksZookeeperMajority(manifest)
      ? [`${manifest.backup} may lack data: the ZooKeeper servers disagree, and no majority has the same.`]
      : []),
    ...(problem && problem.kind !== 'untrusted' ? [`${manifest.backup} does not count: ${problem.why}.`] : []),
  ]
  const { results, losses } = await withClusterFromFile(
    file,
    ctx => copyToOtherStores(ctx, manifest, stores),
    environment,
  )
  const copies = describeFailedCopies(results)
  const what = [
    ...gaps.map(line => `Backup ${line}`),
    ...describeFailedStores(stores),
    ...(stores.failed.length > 0 ? [`Backup ${manifest.backup} went to ${stores.used} instead.`] : []),
    ...copies.what,
    ...losses.map(({ says }) => says),
  ]
  const remedies = [...new Set([...stores.failed.flatMap(({ remedy }) => remedy ?? []), ...copies.next])]
  if (what.length === 0) return undefined
  return incompleteBackupError(file, what, [
    ...(gaps.length > 0 ? ['see what is wrong:  dcosctl check', 'then take another backup:  dcosctl backup'] : []),
    ...(copies.what.length + stores.failed.length > 0 ? [...remedies, 'then copy it:  dcosctl backup copy'] : []),
    ...losses.flatMap(({ next }) => next),
  ])
}

export const describeFailedStores = ({ failed }: StoreFailoverResult): readonly string[] =>
  failed.map(({ name, why }) => `Store ${name} can't be used: ${why}.`)

async function copyToOtherStores(
  ctx: ClusterContext,
  manifest: Manifest,
  { used, others }: StoreFailoverResult,
): Promise<{ readonly results: readonly BackupCopyResult[]; readonly losses: readonly StoreProblem[] }> {
  const { backup } = manifest
  if (used !== mainStoreName) await recordPendingCopyToMainStore(ctx, backup)
  const copied = await copyNewBackup(getContextForStore(ctx, used), manifest, others)
  const working = copied.flatMap(({ to, status }) => (status === 'copied' ? to : []))
  const caughtUp =
    used === mainStoreName
      ? await copyMissedBackupsToMainStore(ctx, working, { newBackup: backup }).catch(error => [
          toFailedCopyResult(mainStoreName, error),
        ])
      : []
  return { results: [...copied, ...caughtUp], losses: await findAndDescribeLostBackups(ctx, [used, ...working]) }
}

/**
 * Creates the error for a backup that is kept but lacks a part or a copy. It warns about `&&` in cron, because the
 * manual of 0.3 and older chained backup and prune that way.
 */
const incompleteBackupError = (
  { retention }: ClusterFile,
  what: readonly string[],
  next: readonly string[],
): DcosctlError =>
  new DcosctlError('CHECK_FAILED', {
    what,
    state: `The backup is kept.${retention ? ' If your cron line prunes after &&, nothing is pruned now.' : ''}`,
    next: [...next, ...(retention ? ['in cron, write:  dcosctl backup --quiet ; dcosctl backup prune --quiet'] : [])],
  })
