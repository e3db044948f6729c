// Detects from manifests whether much data was lost between backups. Pure.
import type { Manifest } from './manifest.ts'

/** The id of the check, and its default limit in percent, which is our own choice. */
export const backupShrinkCheckIdAndDefault = { id: 'backup-shrunk', usual: 50 }

export type BackupCountKind = 'znodes' | 'apps'

/** Returns the numbers of znodes and apps in a backup, as far as its manifest records them. */
export const getBackupZnodeAndAppCounts = (
  { objects }: Manifest,
  useSnapshotZnodeCount = false,
): ReadonlyMap<BackupCountKind, number> =>
  new Map(
    objects.flatMap(({ content }): readonly (readonly [BackupCountKind, number])[] => {
      if (content.kind === 'zookeeper-files')
        return [['znodes', (useSnapshotZnodeCount ? undefined : content.znodes) ?? content.znodesInSnapshot]]
      if (content.kind === 'zookeeper-znodes') return [['znodes', content.znodes]]
      return content.kind === 'marathon-groups' && content.apps !== undefined ? [['apps', content.apps]] : []
    }),
  )

export const getBackupZnodeCount = (manifest: Manifest): number | undefined =>
  getBackupZnodeAndAppCounts(manifest).get('znodes')

export const exceedsShrinkLimit = (now: number, had: number, limitPct = backupShrinkCheckIdAndDefault.usual): boolean =>
  (had - now) * 100 > had * limitPct

export interface BackupShrinkage {
  readonly figure: BackupCountKind
  /** The name of the earlier backup that had the higher count. */
  readonly earlierBackup: string
  /** A description such as `3 apps, 12 in BEFORE`. */
  readonly says: string
}

/**
 * Compares each count with the last backup that has it, because the backup right before a loss often falls into an
 * outage.
 * @param olderManifests the earlier backups, newest first
 */
export function findBackupShrinkage(
  newManifest: Manifest,
  olderManifests: readonly Manifest[],
  maxShrinkPercent = backupShrinkCheckIdAndDefault.usual,
): readonly BackupShrinkage[] {
  // Without a quorum no server counts the znodes, so only the snapshots can be compared.
  const useSnapshotZnodeCount = newManifest.objects.some(
    ({ content }) => content.kind === 'zookeeper-files' && content.atRest === true && content.znodes === undefined,
  )
  return [...getBackupZnodeAndAppCounts(newManifest)].flatMap(([figure, newCount]) => {
    const baseline = olderManifests.find(olderManifest => getBackupZnodeAndAppCounts(olderManifest).has(figure))
    const oldCount = (baseline && getBackupZnodeAndAppCounts(baseline, useSnapshotZnodeCount).get(figure)) ?? 0
    if (!baseline || !exceedsShrinkLimit(newCount, oldCount, maxShrinkPercent)) return []
    return { figure, earlierBackup: baseline.backup, says: `${newCount} ${figure}, ${oldCount} in ${baseline.backup}` }
  })
}

export const hasBackupShrunkSharply = (oldManifest: Manifest, newManifest: Manifest): boolean =>
  findBackupShrinkage(newManifest, [oldManifest]).length > 0
