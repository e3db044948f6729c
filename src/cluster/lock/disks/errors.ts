// Errors of the lock on the masters' disks, which say who holds it and what to do.

import { DcosctlError } from '../../../base/errors.ts'
import { majorityOf } from '../../../plan/facts/zookeeper-members.ts'
import { Claimed } from '../zookeeper/errors.ts'
import type { Disks } from './look.ts'
import { isDriven, type OnDisk } from './majority.ts'

const places = (claims: readonly { readonly master: string }[]): string =>
  claims.map(({ master }) => master).join(' and ')

/** Creates the error for a lock that another run holds. */
export function claimedOnDisks(claims: readonly OnDisk[], why?: string): Claimed {
  const newest = claims.toSorted((a, b) => b.node.token - a.node.token)[0]
  if (!newest) return new Claimed(undefined, undefined, why)
  const { node } = newest
  const its = claims.filter(claim => claim.node.run === node.run)
  const { kind: _, ...shared } = node
  const { format, run, who, since, token } = node
  const driver = its.some(isDriven) ? ({ format, run, who, since, token } as const) : undefined
  const where = `The lock is on the disk${its.length > 1 ? 's' : ''} of ${places(its)}.`
  const state = node.state === 'paused' ? 'paused' : 'running'
  return new Claimed({ ...shared, state }, driver, why === undefined ? where : `${where} ${why}`)
}

/** No run got a majority, because several started at once or one died while taking the lock. */
export class NobodyWon extends DcosctlError {
  constructor(claims: readonly OnDisk[], { masters, asked }: Disks) {
    const [other] = claims
    const whose = other
      ? `run ${other.node.run} of ${other.node.who.user}@${other.node.who.host} is taking it, or was interrupted while doing so (on ${places(claims)})`
      : 'another run was taking it at the same time'
    super('LOCKED', {
      what: `The lock must be written to the disks of ${majorityOf(masters)} of ${masters} masters, and that failed (${asked.length} can be reached): ${whose}.`,
      state: 'Nothing was changed; this run removed its own part of the lock.',
      next: [
        'try again in a minute',
        ...(other
          ? [`if that run is gone, release its lock:  dcosctl run abandon ${other.node.run} --lost --reason …`]
          : []),
      ],
    })
    this.name = 'NobodyWon'
  }
}

/** Too few masters answer to form a majority. */
export class NoMajority extends DcosctlError {
  constructor({ masters, asked, unasked }: Disks) {
    super('REFUSED', {
      what: `Only ${asked.length} of ${masters} masters can be reached, and the lock on their disks needs ${majorityOf(masters)}: ${unasked.map(({ master, why }) => `${master}: ${why}`).join('; ')}.`,
      state: 'Nothing was changed.',
      next: ['make another master reachable by SSH'],
    })
    this.name = 'NoMajority'
  }
}
