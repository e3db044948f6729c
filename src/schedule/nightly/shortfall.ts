// Copies a new backup to the other stores, and says what it lacks and where it is missing.
import { sayGaps } from '../../backup/gaps.ts'
import { DcosctlError } from '../../base/errors.ts'
import type { ClusterFile } from '../../config/schema.ts'
import { copyNewBackup, sayFailedCopies } from '../../copies/copy.ts'
import { withWorldOf } from '../../lock/with-world.ts'
import type { Manifest } from '../../store/manifest.ts'

/**
 * Undefined if every store has the backup, and it lacks nothing.
 * @param manifest undefined if the store has stopped answering
 */
export async function copyAndReview(
  file: ClusterFile,
  environment: NodeJS.ProcessEnv,
  manifest: Manifest | undefined,
): Promise<DcosctlError | undefined> {
  if (!manifest) {
    const what =
      'The backup was taken, but the store no longer answers. Whether it lacks something is unknown, and it is in no other store.'
    return shortfall(file, [what], ['look at it:  dcosctl backup list'])
  }
  const gaps = sayGaps(manifest)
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
