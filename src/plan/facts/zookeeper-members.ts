// Whether the members of ZooKeeper's ensemble are healthy, and what that allows.
import type { NodeName } from '../types.ts'

export interface Member {
  readonly name: NodeName
  /** `in-sync`: a follower that has everything the leader had a moment ago. */
  readonly stands: 'leads' | 'in-sync' | 'behind' | 'out' | 'unknown'
  /** Why it is out, or not known. */
  readonly why?: string
}

export const majorityOf = (members: number): number => Math.floor(members / 2) + 1

/**
 * Whether a follower has what its leader had before. A leader that has written nothing in its epoch
 * has no zxid to compare with; a follower serves only once it has what was written earlier.
 */
export const hasCaughtUp = (follower: bigint, leader: bigint): boolean =>
  follower >= leader || (leader & 0xffffffffn) === 0n

/** Undefined if one member leads and all others are in sync. */
export function troubleAmong(members: readonly Member[]): string | undefined {
  const leaders = members.filter(({ stands }) => stands === 'leads').length
  const said = members.flatMap(sayTrouble)
  if (said.length === 0 && leaders !== 1) said.push(`${leaders === 0 ? 'no server leads' : `${leaders} servers lead`}`)
  return said.length === 0 ? undefined : said.join('; ')
}

/** Ignores one member, unless it leads: until it is stopped, it may be the leader. */
export const troubleWithout = (node: NodeName, members: readonly Member[]): string | undefined =>
  troubleAmong(members.filter(({ name, stands }) => name !== node || stands === 'leads'))

function sayTrouble({ name, stands, why }: Member): readonly string[] {
  if (stands === 'behind') return [`${name} has not caught up with the leader`]
  if (stands === 'unknown') return [`${name} can't be asked (${why})`]
  if (stands === 'out') return [`${name} is not in the quorum${why === undefined ? '' : ` (${why})`}`]
  return []
}

/** The only member that is out, while the others have a quorum to fill it from. */
export function onlyOneOut(
  members: readonly { readonly name: NodeName; readonly mode: string | undefined }[],
): NodeName | undefined {
  const [out, ...more] = members.filter(({ mode }) => mode !== 'leader' && mode !== 'follower')
  const leaders = members.filter(({ mode }) => mode === 'leader').length
  return more.length === 0 && leaders === 1 && members.length > 2 ? out?.name : undefined
}
