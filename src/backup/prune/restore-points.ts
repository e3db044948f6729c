// Finds the restore points that must survive a prune, whatever the retention rules say. Pure.

import { isZookeeperObjectKind } from '../../plan/backup-objects.ts'
import { getRestoreVerdict, isSuspect, mayBeRestorable } from '../../store/assessment.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import { daysKeptAfterDoubt, listNewDoubts } from '../../store/doubts.ts'
import { getComponentsThatFailedToCopy, lacksMasterFiles } from '../../store/gaps.ts'
import { type CountedPart, countedParts, findPossibleLosses, isEmptiedTree, measureBackup } from '../../store/loss.ts'
import { type BackupObject, hasObjectKind } from '../../store/manifest.ts'
import { compareBackupsOldestFirst } from '../../store/order.ts'
import { allRestoreKinds, getBackupDcosVersions, getBackupZxid } from '../../store/restorable.ts'
import { restoreTargetLabels } from '../read/restorable-text.ts'

export interface ProtectedRestorePoint {
  readonly reason: string
  /**
   * The good backups that can serve as this restore point, best first. If one can't be read back, the next takes over.
   */
  readonly candidates: readonly AssessedBackup[]
}

/** Returns the restore points to protect. @param goodBackups the good backups, oldest first */
export function findProtectedRestorePoints(
  goodBackups: readonly AssessedBackup[],
  shrinkLimit: number | undefined,
): readonly ProtectedRestorePoint[] {
  const backupsNewestFirst = goodBackups.toReversed()
  return [
    { reason: 'newest that is signed and verified', candidates: backupsNewestFirst },
    ...forEachRestore(backupsNewestFirst),
    ...forEachPart(backupsNewestFirst),
    ...beforeLosses(goodBackups, shrinkLimit),
    withNewestState(backupsNewestFirst),
  ]
}

const forEachRestore = (backupsNewestFirst: readonly AssessedBackup[]): readonly ProtectedRestorePoint[] =>
  allRestoreKinds.flatMap(restoreKind => {
    const restorableBackups = backupsNewestFirst.filter(candidate => mayBeRestorable(candidate, restoreKind))
    const keepReason = `newest that restores ${restoreTargetLabels[restoreKind]}`
    return [
      { reason: keepReason, candidates: restorableBackups },
      {
        reason: `${keepReason} without a doubt`,
        candidates: restorableBackups.filter(candidate => getRestoreVerdict(candidate, restoreKind).but === undefined),
      },
    ]
  })

function forEachPart(newestFirst: readonly AssessedBackup[]): readonly ProtectedRestorePoint[] {
  // Track files per master only if the newest backup has gaps. Otherwise a master that it lacks has left the cluster.
  const tracksFilesPerMaster = (newestFirst[0]?.gaps.length ?? 0) > 0
  const partOf = (object: BackupObject): string => {
    if (tracksFilesPerMaster && hasObjectKind(object, 'node-files')) return `files of ${object.content.from}`
    // ZooKeeper's files contain everything that a copy through the API does, so both count as one part.
    return isZookeeperObjectKind(object.content.kind) ? 'ZooKeeper' : object.content.kind
  }
  const pairs = newestFirst.flatMap(one => [...new Set(one.manifest.objects.map(partOf))].map(part => ({ part, one })))
  return [...Map.groupBy(pairs, ({ part }) => part)].map(([partName, partBackupPairs]) => ({
    reason: `newest that has ${partName}`,
    candidates: partBackupPairs.map(({ one }) => one),
  }))
}

/** Protects the backup that a suspect one was compared with, and the last one before any loss, even an accepted one. */
function beforeLosses(
  goodBackups: readonly AssessedBackup[],
  shrinkLimit: number | undefined,
): readonly ProtectedRestorePoint[] {
  const earlierByPart: Record<CountedPart, AssessedBackup[]> = { znodes: [], apps: [], jobs: [] }
  return goodBackups.flatMap(current => {
    const sizes = measureBackup(current.manifest)
    return countedParts.flatMap(part => {
      if (!sizes[part]) return []
      const earlier = earlierByPart[part]
      const sinceLast = earlier
        .slice(-1)
        .flatMap(last => findPossibleLosses(current.manifest, last.manifest, shrinkLimit))
      const restorePoints = [...current.losses, ...sinceLast]
        .filter(loss => loss.part === part)
        .map(loss => ({
          reason: `the last before ${current.backup}, which is ${isEmptiedTree(loss) ? 'empty' : 'much smaller'}`,
          candidates: earlier
            .slice(0, earlier.findIndex(({ backup }) => backup === loss.normal.backup) + 1)
            .toReversed(),
        }))
      earlier.push(current)
      return restorePoints
    })
  })
}

/**
 * Protects the backup with the highest zxid. If every clock was wrong, only the zxid shows which backup is the newest.
 */
function withNewestState(backupsNewestFirst: readonly AssessedBackup[]): ProtectedRestorePoint {
  const getZxid = ({ manifest }: AssessedBackup) => getBackupZxid(manifest) ?? -1n
  return {
    reason: "has ZooKeeper's highest zxid",
    candidates: backupsNewestFirst.toSorted((a, b) => Number(getZxid(b) - getZxid(a))),
  }
}

interface DoubtRestorePoint extends ProtectedRestorePoint {
  /** Only its manifest tells of the doubt, so it must be kept just as long. */
  readonly doubtfulBackup: string
}

/**
 * Protects the last backup before each doubtful one, and the oldest that is left since the size that it lacks.
 * @param goodBackups oldest first
 */
export function findDoubtRestorePoints(
  goodBackups: readonly AssessedBackup[],
  now: Date,
): readonly DoubtRestorePoint[] {
  return goodBackups.flatMap(({ backup: doubtfulBackup, manifest, takenAt }, index) => {
    const doubts = listNewDoubts(manifest)
    const keepUntil = new Date(takenAt.getTime() + daysKeptAfterDoubt * 86_400_000)
    if (doubts.length === 0 || keepUntil <= now) return []

    const earlier = goodBackups.slice(0, index)
    const sincePeaks = doubts.map(peak => earlier.filter(({ backup }) => backup >= peak.backup))
    const reason = `from before ${doubtfulBackup}, which is doubtful: kept until ${keepUntil.toISOString().slice(0, 10)}`
    return [...sincePeaks, earlier.toReversed()].map(candidates => ({ reason, candidates, doubtfulBackup }))
  })
}

const daysKeptAfterUpgrade = 30

interface UpgradeRestorePoint extends ProtectedRestorePoint {
  /**
   * The first later backup that shows the upgrade to be over. The retention period counts from that backup, so it must
   * be kept just as long.
   */
  readonly postUpgradeBackup: string | undefined
}

/**
 * Returns a restore point for each recent upgrade.
 * @param backups all backups, oldest first; even a damaged one shows that there was an upgrade
 */
export function findUpgradeRestorePoints(
  backups: readonly AssessedBackup[],
  now: Date,
): readonly UpgradeRestorePoint[] {
  const trusted = backups.filter(({ signed: { by }, misdated }) => by === 'trusted' && misdated !== 'too-late')
  return [...new Set([...trusted.filter(isMarked), ...lastOfTheirVersion(trusted)])].flatMap(preUpgrade => {
    // An ensemble's backups don't record the version of each member.
    const lacksVersions = versionsOf(preUpgrade) === ''
    const endsUpgrade = lacksVersions ? isComplete : showsOneVersion
    const upgradeEndText = lacksVersions ? 'the next complete backup' : 'all masters run one version'
    const backupAfter = trusted.find(backup => compareBackupsOldestFirst(backup, preUpgrade) > 0 && endsUpgrade(backup))
    const keepUntil = backupAfter && new Date(backupAfter.takenAt.getTime() + daysKeptAfterUpgrade * 86_400_000)
    if (keepUntil && keepUntil <= now) return []
    const untilText = keepUntil?.toISOString().slice(0, 10) ?? `${daysKeptAfterUpgrade} days after ${upgradeEndText}`
    const rollbackCandidates = trusted.filter(
      backup =>
        (!backup.problem || isSuspect(backup.problem)) &&
        compareBackupsOldestFirst(backup, preUpgrade) <= 0 &&
        versionsOf(backup) === versionsOf(preUpgrade) &&
        mayBeRestorable(backup, 'zookeeper'),
    )
    const keepReason = `the way back from an upgrade: kept until ${untilText}`
    return { reason: keepReason, candidates: rollbackCandidates.toReversed(), postUpgradeBackup: backupAfter?.backup }
  })
}

const isMarked = ({ manifest }: AssessedBackup): boolean =>
  manifest.objects.some(object => hasObjectKind(object, 'cluster-file') && object.content.purpose === 'before-upgrade')

const versionsOf = ({ manifest }: AssessedBackup): string => getBackupDcosVersions(manifest).toSorted().join(' ')

const isComplete = ({ manifest }: AssessedBackup): boolean => getComponentsThatFailedToCopy(manifest).length === 0

const showsOneVersion = ({ manifest }: AssessedBackup): boolean =>
  getBackupDcosVersions(manifest).length === 1 && !lacksMasterFiles(manifest)

/**
 * Returns the last backup of each DC/OS version before the version changed. An upgrade that is made without dcosctl
 * leaves no marked backup.
 */
function lastOfTheirVersion(signedBackups: readonly AssessedBackup[]): readonly AssessedBackup[] {
  const preUpgradeBackups: AssessedBackup[] = []
  let lastUniform: AssessedBackup | undefined
  for (const versionedBackup of signedBackups.filter(backup => versionsOf(backup) !== '')) {
    if (lastUniform && versionsOf(versionedBackup) !== versionsOf(lastUniform)) preUpgradeBackups.push(lastUniform)
    if (showsOneVersion(versionedBackup)) lastUniform = versionedBackup
  }
  return preUpgradeBackups
}
