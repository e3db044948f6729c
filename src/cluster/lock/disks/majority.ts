// Decides who holds the lock, from the lock files on the masters' disks. Pure.
import type { Disk, Disks, FoundClaim } from './look.ts'

/** A lock that can't be resumed expires after this long without a refresh. Refreshes come every 15 s. */
const deadAfterSeconds = 60

export interface OnDisk extends FoundClaim {
  readonly master: string
}

/**
 * Ignores the locks of runs that have ended, and of processes that died while taking the lock or holding a read lock.
 */
export function claimsOn({ asked }: Disks): readonly OnDisk[] {
  const released = new Set(asked.flatMap(disk => disk.released))
  return asked.flatMap(({ master, claim }) => (claim && !isDead(claim, released) ? [{ master, ...claim }] : []))
}

function isDead({ node, age }: FoundClaim, released: ReadonlySet<string>): boolean {
  if (released.has(node.run)) return true
  return age > deadAfterSeconds && (node.kind === 'reading' || node.state === 'taking')
}

/** Returns the locks that once had a majority. They still count after losing a disk. */
export const heldOn = (disks: Disks): readonly OnDisk[] => claimsOn(disks).filter(({ node }) => node.state !== 'taking')

export const isDriven = ({ node, age }: FoundClaim): boolean => node.state === 'running' && age <= deadAfterSeconds

export const tokensOn = ({ asked }: Disks): number =>
  Math.max(0, ...asked.flatMap(({ token, claim }) => [token, claim?.node.token ?? 0]))

/** Returns the disks that hold a lock with exactly this text. */
export const withText = ({ asked }: Disks, text: string): readonly Disk[] =>
  asked.filter(({ claim }) => claim?.text === text)
