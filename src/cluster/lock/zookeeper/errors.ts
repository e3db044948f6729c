// Errors of the cluster lock, which say who holds it and what to do next.
import { DcosctlError } from '../../../base/errors.ts'
import type { ClaimNode, HolderNode, ReadingNode, Who } from './format.ts'

const nameOf = ({ user, host, pid }: Who): string => `${user}@${host} (process ${pid})`

/** Another run holds the lock. */
export class Claimed extends DcosctlError {
  readonly claim: ClaimNode | undefined
  readonly holder: HolderNode | undefined

  constructor(claim: ClaimNode | undefined, holder: HolderNode | undefined, why?: string) {
    super('LOCKED', {
      what: `${claim ? described(claim) : 'The cluster is locked, but not by a run'}${driven(holder)}.${why ? ` ${why}` : ''}`,
      state: 'Nothing was changed by this command.',
      next: ['see who holds the lock:  dcosctl status'],
    })
    this.name = 'Claimed'
    this.claim = claim
    this.holder = holder
  }
}

const described = ({ run, runbook, who, since, state }: ClaimNode): string =>
  `Run ${run} (${runbook}) by ${who.user}@${who.host} has held the lock on this cluster since ${since} and is ${state}`

const driven = (holder: HolderNode | undefined): string =>
  holder ? `; ${nameOf(holder.who)} has been working on it since ${holder.since}` : '; no process is working on it now'

/** The run holds no lock that could be resumed. */
export class NoClaim extends DcosctlError {
  constructor(run: string) {
    super('REFUSED', {
      what: `Run ${run} no longer holds the lock on this cluster: it was released, abandoned, or removed by hand.`,
      state: 'Nothing was changed by this command.',
      next: [
        `look at the run:  dcosctl run show ${run}`,
        `if it is still listed as unfinished, end it:  dcosctl run abandon ${run} --reason '…'`,
      ],
    })
    this.name = 'NoClaim'
  }
}

/** The connection broke while taking the lock, and we could not find out whether we have it. */
export class Unconfirmed extends DcosctlError {
  constructor(run: string, cause: unknown) {
    super('PAUSED_LOCK', {
      what: `The connection to ZooKeeper was lost while run ${run} took the lock on the cluster. It may or may not hold it.`,
      state: 'No step was started.',
      next: ['see who holds the lock:  dcosctl status', `if it is this run:  dcosctl run resume ${run}`],
      cause,
    })
    this.name = 'Unconfirmed'
  }
}

/** A read-only run can't start while another run is changing the cluster. */
export class Busy extends DcosctlError {
  readonly claim: ClaimNode

  constructor(claim: ClaimNode) {
    super('LOCKED', {
      what: `${described(claim)}. This command can only run at the same time while that run is paused.`,
      state: 'Nothing was changed by this command.',
      next: ['try again when that run is paused or has ended'],
    })
    this.name = 'Busy'
    this.claim = claim
  }
}

/** This run already holds a read lock. */
export class AlreadyReading extends DcosctlError {
  constructor(run: string, by: ReadingNode | undefined) {
    super('LOCKED', { what: `Run ${run} is already active${by ? `, by ${nameOf(by.who)}` : ''}.` })
    this.name = 'AlreadyReading'
  }
}
