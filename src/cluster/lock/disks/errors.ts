// Errors of the lock on the masters' disks, which say who holds it and what to do.

import { DcosctlError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { formatNodeProblems } from '../../../base/text/node-problems.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { getQuorumSize } from '../../../plan/facts/zookeeper-members.ts'
import { ClusterLockedError } from '../zookeeper/errors.ts'
import type { DiskLockStateOfAllMasters } from './disk-access.ts'
import { type DiskLockOnMaster, findNewestDiskLock, isDiskLockActive } from './majority.ts'

const listMasters = (diskLocks: readonly { readonly master: string }[]): string =>
  formatFullList(diskLocks.map(({ master }) => master))

/** Creates the error for a lock that another run holds. */
export function lockedOnDisksError(diskLocks: readonly DiskLockOnMaster[], note?: string): ClusterLockedError {
  const newestDiskLock = findNewestDiskLock(diskLocks)
  if (!newestDiskLock) return new ClusterLockedError(undefined, undefined, note)
  const { record } = newestDiskLock
  const holderDiskLocks = diskLocks.filter(diskLock => diskLock.record.run === record.run)
  const { kind: _, ...sharedFields } = record
  const { format, run, who, since, token } = record
  const holder = isDiskLockActive(newestDiskLock) ? ({ format, run, who, since, token } as const) : undefined
  const where = `The lock is on the disk${holderDiskLocks.length > 1 ? 's' : ''} of ${listMasters(holderDiskLocks)}.`
  const state = record.state === 'paused' ? 'paused' : 'running'
  return new ClusterLockedError({ ...sharedFields, state }, holder, note === undefined ? where : `${where} ${note}`)
}

/** No run got a majority, because several started at once or one died while taking the lock. */
export class LockRaceError extends DcosctlError {
  constructor(rivalLocks: readonly DiskLockOnMaster[], { masters: masterCount, reached }: DiskLockStateOfAllMasters) {
    const [rival] = rivalLocks
    const rivalRunText = rival
      ? `run ${rival.record.run} of ${rival.record.who.user}@${rival.record.who.host} is taking it, or was interrupted while doing so (on ${listMasters(rivalLocks)})`
      : 'another run was taking it at the same time'
    super('LOCKED', {
      what: `The lock must be written to the disks of ${getQuorumSize(masterCount)} of ${masterCount} masters, and that failed (${reached.length} can be reached): ${rivalRunText}.`,
      state: 'Nothing was changed; this run removed its own part of the lock.',
      next: [
        'try again in a minute',
        ...(rival
          ? [suggest`if that run is gone, release its lock:  dcosctl run abandon ${rival.record.run} --lost --reason …`]
          : []),
      ],
    })
    this.name = 'LockRaceError'
  }
}

/** Too few masters answer to form a majority. */
export class NoMajorityError extends DcosctlError {
  constructor({ masters: masterCount, reached: reachedDisks, unreached }: DiskLockStateOfAllMasters) {
    super('REFUSED', {
      what: `Only ${reachedDisks.length} of ${masterCount} masters can be reached, and the lock on their disks needs ${getQuorumSize(masterCount)}: ${formatNodeProblems(unreached.map(({ master, reason }) => ({ node: master, message: reason.startsWith(`${master} `) ? reason : `${master}: ${reason}` })))}.`,
      state: 'Nothing was changed.',
      next: ['make another master reachable by SSH'],
    })
    this.name = 'NoMajorityError'
  }
}
