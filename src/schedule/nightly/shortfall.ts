// Copies a new backup to the other stores, and says what it lacks and where it is missing.

import { DcosctlError } from '../../base/errors.ts'
import type { ClusterFile } from '../../config/schema.ts'
import { copyNewBackup, sayFailedCopies } from '../../copies/copy.ts'
import { withWorldOf } from '../../lock/with-world.ts'
import type { Assessment, Evidence } from '../../store/assessment.ts'
import { sayGaps } from '../../store/gaps.ts'
import { lacksMajority } from '../../store/restorable.ts'

/**
 * Undefined if every store has the backup, and it lacks nothing.
 * @param backup undefined if the store has stopped answering
 */
export async function copyAndReview(
  file: ClusterFile,
  environment: NodeJS.ProcessEnv,
  backup: (Assessment & Evidence) | undefined,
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
  const copies = sayFailedCopies(await withWorldOf(file, world => copyNewBackup(world, manifest), environment))
  const what = [...gaps, ...copies.what].map(line => `Backup ${line}`)
  if (what.length === 0) return undefined
  return shortfall(file, what, [
    ...(gaps.length > 0 ? ['see what is wrong:  dcosctl check', 'then take another backup:  dcosctl backup'] : []),
    ...(copies.what.length > 0 ? [...copies.next, 'then copy it:  dcosctl backup copy'] : []),
  ])
}

/** The manual of 0.3 and older joined backup and prune with &&. */
const shortfall = ({ retention }: ClusterFile, what: readonly string[], next: readonly string[]): DcosctlError =>
  new DcosctlError('CHECK_FAILED', {
    what,
    state: `The backup is kept.${retention ? ' If your cron line prunes after &&, nothing is pruned now.' : ''}`,
    next: [...next, ...(retention ? ['in cron, write:  dcosctl backup --quiet ; dcosctl backup prune --quiet'] : [])],
  })
