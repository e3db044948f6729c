// Finds the backups taken before upgrades, and how long they must be kept. Pure.
import { mayBeRestorable } from '../../store/assessment.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import { getComponentsThatFailedToCopy, lacksMasterFiles } from '../../store/gaps.ts'
import { hasObjectKind } from '../../store/manifest.ts'
import { compareBackupsOldestFirst } from '../../store/order.ts'
import { getBackupDcosVersions } from '../../store/restorable.ts'
import type { ProtectedRestorePoint } from './restore-points.ts'

const daysKeptAfterUpgrade = 30

export interface UpgradeRestorePoint extends ProtectedRestorePoint {
  /**
   * The first later backup that shows the upgrade to be over. The retention period counts from that backup, so it must
   * be kept just as long.
   */
  readonly settledBy: string | undefined
}

/**
 * Returns a restore point for each recent upgrade.
 * @param assessed all backups, oldest first; even a damaged one shows that there was an upgrade
 */
export function findUpgradeRestorePoints(
  assessed: readonly AssessedBackup[],
  now: Date,
): readonly UpgradeRestorePoint[] {
  const signed = assessed.filter(({ signed: { by }, misdated }) => by === 'trusted' && misdated !== 'too-late')
  return [...new Set([...signed.filter(isMarked), ...lastOfTheirVersion(signed)])].flatMap(before => {
    // An ensemble's backups don't record the version of each member.
    const [showsEnd, event] =
      versionsOf(before) === ''
        ? [isComplete, 'the next complete backup']
        : [showsOneVersion, 'all masters run one version']
    const settled = signed.find(backup => compareBackupsOldestFirst(backup, before) > 0 && showsEnd(backup))
    const until = settled && new Date(settled.takenAt.getTime() + daysKeptAfterUpgrade * 86_400_000)
    if (until && until <= now) return []
    const end = until?.toISOString().slice(0, 10) ?? `${daysKeptAfterUpgrade} days after ${event}`
    const candidates = signed.filter(
      backup =>
        !backup.problem &&
        compareBackupsOldestFirst(backup, before) <= 0 &&
        versionsOf(backup) === versionsOf(before) &&
        mayBeRestorable(backup, 'zookeeper'),
    )
    const because = `the way back from an upgrade: kept until ${end}`
    return { because, candidates: candidates.toReversed(), settledBy: settled?.backup }
  })
}

const isMarked = ({ manifest }: AssessedBackup): boolean =>
  manifest.objects.some(object => hasObjectKind(object, 'cluster-file') && object.content.purpose === 'before-upgrade')

const versionsOf = ({ manifest }: AssessedBackup): string => getBackupDcosVersions(manifest).toSorted().join(' ')

const isComplete = ({ manifest }: AssessedBackup): boolean => getComponentsThatFailedToCopy(manifest).length === 0

const showsOneVersion = ({ manifest }: AssessedBackup): boolean =>
  getBackupDcosVersions(manifest).length === 1 && !lacksMasterFiles(manifest)

/**
 * Returns the last backup of each DC/OS version before the version changed. Releases before 0.5 did not mark the backup
 * of an upgrade, and not every upgrade is made with dcosctl.
 */
function lastOfTheirVersion(signed: readonly AssessedBackup[]): readonly AssessedBackup[] {
  const backups: AssessedBackup[] = []
  let last: AssessedBackup | undefined
  for (const assessed of signed.filter(backup => versionsOf(backup) !== '')) {
    if (last && versionsOf(assessed) !== versionsOf(last)) backups.push(last)
    if (showsOneVersion(assessed)) last = assessed
  }
  return backups
}
