// Copies a new backup to the other stores, and reports what it lacks and which stores lack it.

import { type CopyResult, catchUpMain, copyNewBackup, failedCopy, sayFailedCopies } from '../../backup/copy/copy.ts'
import { describeLosses, type StoreProblem } from '../../backup/copy/lost.ts'
import { recordAwaited } from '../../backup/copy/written.ts'
import { DcosctlError } from '../../base/errors.ts'
import { type ClusterFile, mainStore } from '../../cluster/config/schema.ts'
import { inStore } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { withWorldOf } from '../../cluster/open.ts'
import type { Assessment, Evidence } from '../../store/assessment.ts'
import { sayGaps } from '../../store/gaps.ts'
import type { Manifest } from '../../store/manifest.ts'
import { lacksMajority } from '../../store/restorable.ts'
import type { StoreChoice } from './fail-over.ts'

/**
 * Returns an error, or undefined if the backup is complete and in every store.
 * @param backup undefined if the store has stopped answering
 */
export async function copyAndReview(
  file: ClusterFile,
  environment: NodeJS.ProcessEnv,
  backup: (Assessment & Evidence) | undefined,
  stores: StoreChoice,
): Promise<DcosctlError | undefined> {
  if (!backup) {
    const what =
      'The backup was taken, but the store no longer answers. Whether it lacks something is unknown, and it is in no other store.'
    return shortfall(file, [what], ['look at it:  dcosctl backup list'])
  }
  const { manifest, problem } = backup
  const gaps = [
    ...sayGaps(manifest),
    ...(lacksMajority(manifest)
      ? [`${manifest.backup} may lack data: the ZooKeeper servers disagree, and no majority has the same.`]
      : []),
    ...(problem && problem.kind !== 'untrusted' ? [`${manifest.backup} does not count: ${problem.why}.`] : []),
  ]
  const { results, losses } = await withWorldOf(file, world => spread(world, manifest, stores), environment)
  const copies = sayFailedCopies(results)
  const what = [
    ...gaps.map(line => `Backup ${line}`),
    ...sayFailedStores(stores),
    ...(stores.failed.length > 0 ? [`Backup ${manifest.backup} went to ${stores.used} instead.`] : []),
    ...copies.what,
    ...losses.map(({ says }) => says),
  ]
  const remedies = [...new Set([...stores.failed.flatMap(({ remedy }) => remedy ?? []), ...copies.next])]
  if (what.length === 0) return undefined
  return shortfall(file, what, [
    ...(gaps.length > 0 ? ['see what is wrong:  dcosctl check', 'then take another backup:  dcosctl backup'] : []),
    ...(copies.what.length + stores.failed.length > 0 ? [...remedies, 'then copy it:  dcosctl backup copy'] : []),
    ...losses.flatMap(({ next }) => next),
  ])
}

export const sayFailedStores = ({ failed }: StoreChoice): readonly string[] =>
  failed.map(({ name, why }) => `Store ${name} can't be used: ${why}.`)

async function spread(
  world: World,
  manifest: Manifest,
  { used, others }: StoreChoice,
): Promise<{ readonly results: readonly CopyResult[]; readonly losses: readonly StoreProblem[] }> {
  const { backup } = manifest
  if (used !== mainStore) await recordAwaited(world, backup)
  const copied = await copyNewBackup(inStore(world, used), manifest, others)
  const working = copied.flatMap(({ to, status }) => (status === 'copied' ? to : []))
  const caughtUp =
    used === mainStore
      ? await catchUpMain(world, working, { newBackup: backup }).catch(error => [failedCopy(mainStore, error)])
      : []
  return { results: [...copied, ...caughtUp], losses: await describeLosses(world, [used, ...working]) }
}

/** Warns about `&&` in cron, because the manual of 0.3 and older chained backup and prune that way. */
const shortfall = ({ retention }: ClusterFile, what: readonly string[], next: readonly string[]): DcosctlError =>
  new DcosctlError('CHECK_FAILED', {
    what,
    state: `The backup is kept.${retention ? ' If your cron line prunes after &&, nothing is pruned now.' : ''}`,
    next: [...next, ...(retention ? ['in cron, write:  dcosctl backup --quiet ; dcosctl backup prune --quiet'] : [])],
  })
