// Errors of the cluster lock, which say who holds it and what to do next.

import { DcosctlError } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { hasDiedHere } from '../process-alive.ts'
import type { LockHolderRecord, LockOwner, LockRecord, ReadLockRecord } from './format.ts'

const formatProcess = ({ user, host, pid }: LockOwner): string => `${user}@${host} (process ${pid})`

/** The lock of a killed run still says `running`. */
export const describeRunState = (lockState: string, hasProcess: boolean): string =>
  lockState === 'running' && !hasProcess ? 'interrupted' : lockState

/** Another run holds the lock. */
export class ClusterLockedError extends DcosctlError {
  readonly lock: LockRecord | undefined
  readonly holder: LockHolderRecord | undefined

  constructor(lockRecord: LockRecord | undefined, holderRecord: LockHolderRecord | undefined, extraNote?: string) {
    const liveHolder = holderRecord && hasDiedHere(holderRecord.who) ? undefined : holderRecord
    super('LOCKED', {
      what: `${lockRecord ? describeLock(lockRecord, liveHolder !== undefined) : 'The cluster is locked, but not by a run'}${describeHolder(liveHolder)}.${extraNote ? ` ${extraNote}` : ''}`,
      state: 'Nothing was changed by this command.',
      next: [suggest`see who holds the lock:  dcosctl status`],
    })
    this.name = 'ClusterLockedError'
    this.lock = lockRecord
    this.holder = holderRecord
  }
}

const describeLock = ({ run: runName, runbook, who, since, state }: LockRecord, hasProcess: boolean): string =>
  `Run ${runName} (${runbook}) by ${who.user}@${who.host} has held the lock on this cluster since ${since} and is ${describeRunState(state, hasProcess)}`

const describeHolder = (holderRecord: LockHolderRecord | undefined): string =>
  holderRecord
    ? `; ${formatProcess(holderRecord.who)} has been working on it since ${holderRecord.since}`
    : '; no process is working on it now'

/** The run holds no lock that could be resumed. */
export class LockNotHeldError extends DcosctlError {
  constructor(runId: string) {
    super('REFUSED', {
      what: `Run ${runId} no longer holds the lock on this cluster: it was finished or abandoned, perhaps on another host, or its lock was removed by hand.`,
      state: 'Nothing was changed by this command.',
      next: [
        suggest`see how the cluster stands, since this host's journal may be out of date:  dcosctl status`,
        suggest`then close that journal; what it lists as unfinished may be done:  dcosctl run abandon ${runId} --reason '…'`,
      ],
    })
    this.name = 'LockNotHeldError'
  }
}

/** The connection broke while taking the lock, and we could not find out whether we have it. */
export class LockUnconfirmedError extends DcosctlError {
  constructor(run: string, cause: unknown) {
    super('PAUSED_LOCK', {
      what: `The connection to ZooKeeper was lost while run ${run} took the lock on the cluster. It may or may not hold it.`,
      state: 'No step was started.',
      next: [suggest`see who holds the lock:  dcosctl status`, suggest`if it is this run:  dcosctl run resume ${run}`],
      cause,
    })
    this.name = 'LockUnconfirmedError'
  }
}

/** A read-only run can't start while another run is changing the cluster. */
export class ClusterBusyError extends DcosctlError {
  readonly lock: LockRecord

  constructor(activeLockRecord: LockRecord) {
    super('LOCKED', {
      what: `${describeLock(activeLockRecord, !hasDiedHere(activeLockRecord.who))}. This command can only run at the same time while that run is paused.`,
      state: 'Nothing was changed by this command.',
      next: ['try again when that run is paused or has ended'],
    })
    this.name = 'ClusterBusyError'
    this.lock = activeLockRecord
  }
}

/** This run already holds a read lock. */
export class ReadLockAlreadyHeldError extends DcosctlError {
  constructor(runId: string, readLock: ReadLockRecord | undefined) {
    super('LOCKED', { what: `Run ${runId} is already active${readLock ? `, by ${formatProcess(readLock.who)}` : ''}.` })
    this.name = 'ReadLockAlreadyHeldError'
  }
}
