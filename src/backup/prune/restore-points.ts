// Finds the restore points that must survive a prune, whatever the retention rules say. Pure.

import { isZookeeperObjectKind } from '../../plan/backup-objects.ts'
import { getRestoreVerdict, mayBeRestorable } from '../../store/assessment.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import { type BackupObject, hasObjectKind } from '../../store/manifest.ts'
import { getBackupZxid } from '../../store/order.ts'
import { allRestoreKinds } from '../../store/restorable.ts'
import { type BackupCountKind, findBackupShrinkage, getBackupZnodeAndAppCounts } from '../../store/shrunk.ts'
import { restoreTargetLabels } from '../read/restorable-text.ts'

export interface ProtectedRestorePoint {
  readonly because: string
  /**
   * The good backups that can serve as this restore point, best first. If one can't be read back, the next takes over.
   */
  readonly candidates: readonly AssessedBackup[]
}

/** Returns the restore points to protect. @param good the good backups, oldest first */
export function findProtectedRestorePoints(
  good: readonly AssessedBackup[],
  shrinkLimit: number | undefined,
): readonly ProtectedRestorePoint[] {
  const newestFirst = good.toReversed()
  return [
    { because: 'newest that is signed and verified', candidates: newestFirst },
    ...forEachRestore(newestFirst),
    ...forEachPart(newestFirst),
    ...beforeLosses(good, shrinkLimit),
    withNewestState(newestFirst),
  ]
}

const forEachRestore = (newestFirst: readonly AssessedBackup[]): readonly ProtectedRestorePoint[] =>
  allRestoreKinds.flatMap(what => {
    const able = newestFirst.filter(assessed => mayBeRestorable(assessed, what))
    const because = `newest that restores ${restoreTargetLabels[what]}`
    return [
      { because, candidates: able },
      {
        because: `${because} without a doubt`,
        candidates: able.filter(assessed => getRestoreVerdict(assessed, what).but === undefined),
      },
    ]
  })

function forEachPart(newestFirst: readonly AssessedBackup[]): readonly ProtectedRestorePoint[] {
  // Track files per master only if the newest backup has gaps. Otherwise a master that it lacks has left the cluster.
  const byMaster = (newestFirst[0]?.gaps.length ?? 0) > 0
  const partOf = (object: BackupObject): string => {
    if (byMaster && hasObjectKind(object, 'node-files')) return `files of ${object.content.from}`
    // ZooKeeper's files contain everything that a copy through the API does, so both count as one part.
    return isZookeeperObjectKind(object.content.kind) ? 'ZooKeeper' : object.content.kind
  }
  const parts = newestFirst.flatMap(one => [...new Set(one.manifest.objects.map(partOf))].map(part => ({ part, one })))
  return [...Map.groupBy(parts, ({ part }) => part)].map(([part, group]) => ({
    because: `newest that has ${part}`,
    candidates: group.map(({ one }) => one),
  }))
}

function beforeLosses(
  good: readonly AssessedBackup[],
  shrinkLimit: number | undefined,
): readonly ProtectedRestorePoint[] {
  const having: Record<BackupCountKind, AssessedBackup[]> = { znodes: [], apps: [] }
  return good.flatMap(after => {
    const figures = [...getBackupZnodeAndAppCounts(after.manifest).keys()]
    const ways = figures.flatMap(figure => {
      const last = having[figure].slice(-1).map(({ manifest }) => manifest)
      const isLoss = findBackupShrinkage(after.manifest, last, shrinkLimit).some(loss => loss.figure === figure)
      const because = `the last before ${after.backup}, which is much smaller`
      return isLoss ? { because, candidates: having[figure].toReversed() } : []
    })
    for (const figure of figures) having[figure].push(after)
    return ways
  })
}

/**
 * Protects the backup with the highest zxid. If every clock was wrong, only the zxid shows which backup is the newest.
 */
function withNewestState(newestFirst: readonly AssessedBackup[]): ProtectedRestorePoint {
  const zxidOf = ({ manifest }: AssessedBackup) => getBackupZxid(manifest) ?? -1n
  return {
    because: "has ZooKeeper's highest zxid",
    candidates: newestFirst.toSorted((a, b) => Number(zxidOf(b) - zxidOf(a))),
  }
}
