// Decides who holds the lock, from the claims on the masters' disks. Pure.
import type { Disk, Disks, FoundClaim } from './look.ts'

/** Seconds without a refresh (every 15 s) after which a claim that can't be resumed is void. */
const deadAfterSeconds = 60

export interface OnDisk extends FoundClaim {
  readonly master: string
}

/** Ignores claims of runs that have ended, and of processes that died while taking or reading. */
export function claimsOn({ asked }: Disks): readonly OnDisk[] {
  const released = new Set(asked.flatMap(disk => disk.released))
  return asked.flatMap(({ master, claim }) => (claim && !isDead(claim, released) ? [{ master, ...claim }] : []))
}

function isDead({ node, age }: FoundClaim, released: ReadonlySet<string>): boolean {
  if (released.has(node.run)) return true
  return age > deadAfterSeconds && (node.kind === 'reading' || node.state === 'taking')
}

/** Claims that had a majority at some time. Losing a disk since does not change that. */
export const heldOn = (disks: Disks): readonly OnDisk[] => claimsOn(disks).filter(({ node }) => node.state !== 'taking')

export const isDriven = ({ node, age }: FoundClaim): boolean => node.state === 'running' && age <= deadAfterSeconds

export const tokensOn = ({ asked }: Disks): number =>
  Math.max(0, ...asked.flatMap(({ token, claim }) => [token, claim?.node.token ?? 0]))

/** The disks with exactly this claim. */
export const withText = ({ asked }: Disks, text: string): readonly Disk[] =>
  asked.filter(({ claim }) => claim?.text === text)
