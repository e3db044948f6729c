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
  const restorePoints: ProtectedRestorePoint[] = []
  for (const current of goodBackups) {
    const sizes = measureBackup(current.manifest)
    for (const part of countedParts.filter(countedPart => sizes[countedPart])) {
      restorePoints.push(...beforeLossesOfPart(current, part, earlierByPart[part], shrinkLimit))
      earlierByPart[part].push(current)
    }
  }
  return restorePoints
}

/** @param earlier the backups before `current` that have this part, oldest first */
function beforeLossesOfPart(
  current: AssessedBackup,
  part: CountedPart,
  earlier: readonly AssessedBackup[],
  shrinkLimit: number | undefined,
): readonly ProtectedRestorePoint[] {
  const last = earlier.at(-1)
  const sinceLast = last ? findPossibleLosses(current.manifest, last.manifest, shrinkLimit) : []
  const losses = [...current.losses, ...sinceLast].filter(loss => loss.part === part)

  return losses.map(loss => {
    // A loss names the backup that still had the normal size. If that is not among them, there is no candidate.
    const normalIndex = earlier.findIndex(({ backup }) => backup === loss.normal.backup)
    return {
      reason: `the last before ${current.backup}, which is ${isEmptiedTree(loss) ? 'empty' : 'much smaller'}`,
      candidates: earlier.slice(0, normalIndex + 1).toReversed(),
    }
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
  /** Only this backup's manifest records the doubt, so it must be kept as long as the restore point. */
  readonly doubtfulBackup: string
}

/**
 * A backup is doubtful if some of its data has shrunk by much within a week. For some days, this protects the oldest
 * backup that is left since that data's peak, and the last backup before the doubtful one.
 * @param goodBackups oldest first
 */
export function findDoubtRestorePoints(
  goodBackups: readonly AssessedBackup[],
  now: Date,
): readonly DoubtRestorePoint[] {
  const restorePoints: DoubtRestorePoint[] = []
  for (const [index, { backup: doubtfulBackup, manifest, takenAt }] of goodBackups.entries()) {
    const doubts = listNewDoubts(manifest)
    const keepUntil = new Date(takenAt.getTime() + daysKeptAfterDoubt * 86_400_000)
    if (doubts.length === 0 || keepUntil <= now) continue

    const earlier = goodBackups.slice(0, index)
    const reason = `from before ${doubtfulBackup}, which is doubtful: kept until ${keepUntil.toISOString().slice(0, 10)}`
    for (const { backup: peakBackup } of doubts) {
      const sincePeak = earlier.filter(({ backup }) => backup >= peakBackup)
      restorePoints.push({ reason, candidates: sincePeak, doubtfulBackup })
    }
    restorePoints.push({ reason, candidates: earlier.toReversed(), doubtfulBackup })
  }
  return restorePoints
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
  const preUpgradeBackups = new Set([...trusted.filter(isMarked), ...lastOfTheirVersion(trusted)])
  return [...preUpgradeBackups]
    .map(preUpgrade => findWayBackFromUpgrade(preUpgrade, trusted, now))
    .filter(restorePoint => restorePoint !== undefined)
}

/** Returns undefined once the upgrade has been over for `daysKeptAfterUpgrade`. Until it is over, nothing expires. */
function findWayBackFromUpgrade(
  preUpgrade: AssessedBackup,
  trusted: readonly AssessedBackup[],
  now: Date,
): UpgradeRestorePoint | undefined {
  const { endsUpgrade, upgradeEndText } = getSignOfUpgradeEnd(preUpgrade)
  const backupAfter = trusted.find(backup => compareBackupsOldestFirst(backup, preUpgrade) > 0 && endsUpgrade(backup))
  const keepUntil = backupAfter && new Date(backupAfter.takenAt.getTime() + daysKeptAfterUpgrade * 86_400_000)
  if (keepUntil && keepUntil <= now) return undefined

  const untilText = keepUntil?.toISOString().slice(0, 10) ?? `${daysKeptAfterUpgrade} days after ${upgradeEndText}`
  return {
    reason: `the way back from an upgrade: kept until ${untilText}`,
    candidates: trusted.filter(backup => canRollBackTo(backup, preUpgrade)).toReversed(),
    postUpgradeBackup: backupAfter?.backup,
  }
}

/** An ensemble's backups don't record the version of each member, so any complete one counts as the upgrade's end. */
function getSignOfUpgradeEnd(preUpgrade: AssessedBackup) {
  if (versionsOf(preUpgrade) === '') return { endsUpgrade: isComplete, upgradeEndText: 'the next complete backup' }
  return { endsUpgrade: showsOneVersion, upgradeEndText: 'all masters run one version' }
}

/** A way back is intact, is from before the upgrade, has the versions of that time, and may restore ZooKeeper. */
function canRollBackTo(backup: AssessedBackup, preUpgrade: AssessedBackup): boolean {
  if (backup.problem && !isSuspect(backup.problem)) return false
  if (compareBackupsOldestFirst(backup, preUpgrade) > 0) return false
  if (versionsOf(backup) !== versionsOf(preUpgrade)) return false
  return mayBeRestorable(backup, 'zookeeper')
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
