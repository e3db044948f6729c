// Decides who holds the lock, from the lock files on the masters' disks. Pure.
import type { DiskLockStateOfAllMasters, DiskLockWithAge, MasterDiskLockState } from './disk-access.ts'

/** A lock that can't be resumed expires after this long without a refresh. Refreshes come every 15 s. */
const deadAfterSeconds = 60

export interface DiskLockOnMaster extends DiskLockWithAge {
  readonly master: string
}

/**
 * Returns the disk locks that count. Ignores those of runs that have ended, and of processes that died while taking the
 * lock or holding a read lock.
 */
export function listValidDiskLocks({ reached }: DiskLockStateOfAllMasters): readonly DiskLockOnMaster[] {
  const releasedRunIds = new Set(reached.flatMap(diskState => diskState.releasedRuns))
  return reached.flatMap(({ master, lock }) => (lock && !isDead(lock, releasedRunIds) ? [{ master, ...lock }] : []))
}

function isDead({ record, ageSeconds }: DiskLockWithAge, releasedRunIds: ReadonlySet<string>): boolean {
  if (releasedRunIds.has(record.run)) return true
  return ageSeconds > deadAfterSeconds && (record.kind === 'reading' || record.state === 'taking')
}

/** Returns the locks that once had a majority. They still count after losing a disk. */
export const listConfirmedDiskLocks = (diskStates: DiskLockStateOfAllMasters): readonly DiskLockOnMaster[] =>
  listValidDiskLocks(diskStates).filter(({ record }) => record.state !== 'taking')

export const isDiskLockActive = ({ record, ageSeconds }: DiskLockWithAge): boolean =>
  record.state === 'running' && ageSeconds <= deadAfterSeconds

/**
 * Returns the copy that was written last, since a master that was down keeps an older one. A resume raises the token,
 * and a pause does not.
 */
export const findNewestDiskLock = (diskLocks: readonly DiskLockOnMaster[]): DiskLockOnMaster | undefined =>
  diskLocks.toSorted(
    (a, b) =>
      b.record.token - a.record.token ||
      Number(b.record.state === 'paused') - Number(a.record.state === 'paused') ||
      a.ageSeconds - b.ageSeconds,
  )[0]

export const getHighestFencingTokenOnDisks = ({ reached }: DiskLockStateOfAllMasters): number =>
  Math.max(0, ...reached.flatMap(({ fencingToken, lock }) => [fencingToken, lock?.record.token ?? 0]))

/** Returns the disks that hold a lock with exactly this text. */
export const filterDisksWithLock = (
  { reached }: DiskLockStateOfAllMasters,
  lockJson: string,
): readonly MasterDiskLockState[] => reached.filter(({ lock }) => lock?.text === lockJson)
