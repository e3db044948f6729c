// Evaluates the health of the members of a ZooKeeper ensemble.
import type { NodeName } from '../types.ts'

export interface ZookeeperMemberStatus {
  readonly name: NodeName
  /** The member's state in the quorum. `in-sync` means a follower that has everything the leader had a moment ago. */
  readonly state: 'leads' | 'in-sync' | 'behind' | 'out' | 'unknown'
  /** The reason why the member is out of the quorum, or why its state is unknown. */
  readonly reason?: string
}

export const getQuorumSize = (memberCount: number): number => Math.floor(memberCount / 2) + 1

/**
 * Returns true if the follower has reached the zxid read earlier from the leader. A leader that has written nothing in
 * its epoch has no zxid to compare with; but a follower serves only once it has all earlier writes.
 */
export const hasFollowerCaughtUp = (followerZxid: bigint, leaderZxid: bigint): boolean =>
  followerZxid >= leaderZxid || (leaderZxid & 0xffffffffn) === 0n

/** Describes what is wrong, or returns undefined if one member leads and all others are in sync. */
export function findQuorumProblem(memberStatuses: readonly ZookeeperMemberStatus[]): string | undefined {
  const leaderCount = memberStatuses.filter(({ state }) => state === 'leads').length
  const problemTexts = memberStatuses.flatMap(describeProblem)
  if (problemTexts.length === 0 && leaderCount !== 1)
    problemTexts.push(`${leaderCount === 0 ? 'no server leads' : `${leaderCount} servers lead`}`)
  return problemTexts.length === 0 ? undefined : problemTexts.join('; ')
}

/** Like `findQuorumProblem`, but ignores `node` unless it is the leader, which it may be until it is stopped. */
export const findQuorumProblemWithout = (
  node: NodeName,
  members: readonly ZookeeperMemberStatus[],
): string | undefined => findQuorumProblem(members.filter(({ name, state }) => name !== node || state === 'leads'))

function describeProblem({ name, state, reason }: ZookeeperMemberStatus): readonly string[] {
  if (state === 'behind') return [`${name} has not caught up with the leader`]
  if (state === 'unknown') return [`${name} can't be asked (${reason})`]
  if (state === 'out') return [`${name} is not in the quorum${reason === undefined ? '' : ` (${reason})`}`]
  return []
}

/** Returns the one member that is out of the quorum, if all others are healthy and can resync it. */
export function findOnlyMemberOutOfQuorum(
  members: readonly { readonly name: NodeName; readonly mode: string | undefined }[],
): NodeName | undefined {
  const [outMember, ...otherOutMembers] = members.filter(({ mode }) => mode !== 'leader' && mode !== 'follower')
  const leaderCount = members.filter(({ mode }) => mode === 'leader').length
  return otherOutMembers.length === 0 && leaderCount === 1 && members.length > 2 ? outMember?.name : undefined
}
