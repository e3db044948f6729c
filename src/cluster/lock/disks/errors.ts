// Errors of the lock on the masters' disks, which say who holds it and what to do.

import { DcosctlError } from '../../../base/errors.ts'
import { formatNodeProblems } from '../../../base/text/node-problems.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { getQuorumSize } from '../../../plan/facts/zookeeper-members.ts'
import { ClusterLockedError } from '../zookeeper/errors.ts'
import type { DiskLockStateOfAllMasters } from './disk-access.ts'
import { type DiskLockOnMaster, isDiskLockActive } from './majority.ts'

const listMasters = (diskLocks: readonly { readonly master: string }[]): string =>
  diskLocks.map(({ master }) => master).join(' and ')

/** Creates the error for a lock that another run holds. */
export function lockedOnDisksError(diskLocks: readonly DiskLockOnMaster[], reason?: string): ClusterLockedError {
  const newestDiskLock = diskLocks.toSorted((a, b) => b.node.token - a.node.token)[0]
  if (!newestDiskLock) return new ClusterLockedError(undefined, undefined, reason)
  const { node } = newestDiskLock
  const holderDiskLocks = diskLocks.filter(diskLock => diskLock.node.run === node.run)
  const { kind: _, ...sharedFields } = node
  const { format, run, who, since, token } = node
  const holder = holderDiskLocks.some(isDiskLockActive) ? ({ format, run, who, since, token } as const) : undefined
  const where = `The lock is on the disk${holderDiskLocks.length > 1 ? 's' : ''} of ${listMasters(holderDiskLocks)}.`
  const state = node.state === 'paused' ? 'paused' : 'running'
  return new ClusterLockedError({ ...sharedFields, state }, holder, reason === undefined ? where : `${where} ${reason}`)
}

/** No run got a majority, because several started at once or one died while taking the lock. */
export class LockRaceError extends DcosctlError {
  constructor(rivalLocks: readonly DiskLockOnMaster[], { masters, reached }: DiskLockStateOfAllMasters) {
    const [rival] = rivalLocks
    const rivalRunText = rival
      ? `run ${rival.node.run} of ${rival.node.who.user}@${rival.node.who.host} is taking it, or was interrupted while doing so (on ${listMasters(rivalLocks)})`
      : 'another run was taking it at the same time'
    super('LOCKED', {
      what: `The lock must be written to the disks of ${getQuorumSize(masters)} of ${masters} masters, and that failed (${reached.length} can be reached): ${rivalRunText}.`,
      state: 'Nothing was changed; this run removed its own part of the lock.',
      next: [
        'try again in a minute',
        ...(rival
          ? [suggest`if that run is gone, release its lock:  dcosctl run abandon ${rival.node.run} --lost --reason …`]
          : []),
      ],
    })
    this.name = 'LockRaceError'
  }
}

/** Too few masters answer to form a majority. */
export class NoMajorityError extends DcosctlError {
  constructor({ masters, reached, unreached }: DiskLockStateOfAllMasters) {
    super('REFUSED', {
      what: `Only ${reached.length} of ${masters} masters can be reached, and the lock on their disks needs ${getQuorumSize(masters)}: ${formatNodeProblems(unreached.map(({ master, reason }) => ({ node: master, message: reason.startsWith(`${master} `) ? reason : `${master}: ${reason}` })))}.`,
      state: 'Nothing was changed.',
      next: ['make another master reachable by SSH'],
    })
    this.name = 'NoMajorityError'
  }
}
