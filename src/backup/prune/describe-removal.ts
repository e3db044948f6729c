// Describes what a store would lose if one of its backups were removed. Pure.

import { formatFullList } from '../../base/text/format-list.ts'
import { mayBeRestorable } from '../../store/assessment.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import { allRestoreKinds } from '../../store/restorable.ts'
import { restoreTargetLabels } from '../read/restorable-text.ts'
import { findProtectedRestorePoints } from './restore-points.ts'
import { findUpgradeRestorePoints } from './upgrades.ts'

/**
 * Returns warnings about removing the backup, or none if other backups can replace it.
 * @param assessed all backups in the store, oldest first
 */
export function describeRemovalImpact(
  removed: AssessedBackup,
  assessed: readonly AssessedBackup[],
  shrinkLimit: number | undefined,
  now: Date,
): readonly string[] {
  const { backup, problem } = removed
  const good = assessed.filter(one => !one.problem)
  const others = good.filter(one => one !== removed)
  if (!problem && others.length === 0) return [`${backup} is the ONLY good backup in this store.`]
  const newest = good.at(-1) === removed ? [`${backup} is the NEWEST good backup in this store.`] : []
  const last = `${newest.length > 0 ? 'It' : backup} is the LAST WAY BACK in this store:`
  const lost = allRestoreKinds.filter(
    what => mayBeRestorable(removed, what) && !others.some(one => mayBeRestorable(one, what)),
  )
  if (lost.length > 0)
    return [
      ...newest,
      `${last} no other good backup restores ${formatFullList(lost.map(what => restoreTargetLabels[what]))}.`,
    ]
  // Find a protected restore point that depends on this backup. The newest backup is the best candidate for nearly
  // every one, so it counts only if it is the sole candidate.
  const way = [...findUpgradeRestorePoints(assessed, now), ...findProtectedRestorePoints(good, shrinkLimit)].find(
    ({ candidates }) => candidates[0] === removed && (newest.length === 0 || candidates.length === 1),
  )
  return way ? [...newest, `${last} prune keeps it (${way.because}).`] : newest
}
