// The order in which the members of an ensemble are taken down.
import { pollUntil } from '../../base/poll.ts'
import { PortClosedError } from '../../clients/ssh/errors.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { listZookeeperVoters } from '../../cluster/context/kind.ts'
import { provesServiceDown } from '../../cluster/discovery/outage.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import type { NextLaneChoice } from '../../engine/ports.ts'
import { containsQuorum } from '../../plan/facts/quorum.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'

/** A member that is down takes nothing away, and the others wait for it. The leader goes last, for a single election. */
const roles = ['is stopped', 'does not serve', 'observer', 'follower', "can't be asked", 'leader', 'standalone']

export interface MemberWithRole {
  readonly node: NodeName
  readonly role: string
  readonly version: string | undefined
}

export const fetchMemberRole = (ctx: ClusterContext, node: NodeName): Promise<MemberWithRole> =>
  fetchZookeeperState(ctx, node).then(
    ({ mode, version }) => ({ node, role: mode, version }),
    error => ({ node, role: describeFailedQuery(error), version: undefined }),
  )

export async function sortMembersByRole(
  ctx: ClusterContext,
  memberNames: readonly NodeName[],
): Promise<readonly MemberWithRole[]> {
  const membersWithRoles = await Promise.all(memberNames.map(node => fetchMemberRole(ctx, node)))
  return membersWithRoles.toSorted(
    (a, b) => roles.indexOf(a.role) - roles.indexOf(b.role) || compareNamesNaturally(a.node, b.node),
  )
}

function describeFailedQuery(error: unknown): string {
  if (error instanceof PortClosedError) return 'is stopped'
  return provesServiceDown(error) ? 'does not serve' : "can't be asked"
}

export const isDown = ({ role }: MemberWithRole): boolean => role === 'is stopped' || role === 'does not serve'
export const isServing = (member: MemberWithRole): boolean => !isDown(member) && member.role !== "can't be asked"

/** An election takes a few seconds at most. If nobody serves for longer, the member's own gate decides. */
const maxElectionSeconds = 10

/** Asks again while `suspectsElection` holds. During an election, a healthy member looks like one that is down. */
export const fetchRolesAfterElection = (
  ctx: ClusterContext,
  memberNames: readonly NodeName[],
  suspectsElection: (membersWithRoles: readonly MemberWithRole[]) => boolean,
): Promise<readonly MemberWithRole[]> =>
  pollUntil(
    maxElectionSeconds,
    () => sortMembersByRole(ctx, memberNames),
    membersWithRoles => !suspectsElection(membersWithRoles),
  )

/** A member that is down is spared its checks. So one late answer, or an election, must not make it look so. */
export async function isMemberDown(ctx: ClusterContext, node: NodeName): Promise<boolean> {
  const member = await fetchMemberRole(ctx, node)
  if (member.role !== 'does not serve') return isDown(member)
  // There is no election unless a quorum of servers runs.
  const memberRoles = await fetchRolesAfterElection(ctx, listMasterNames(ctx), polledRoles => {
    const upNodes = polledRoles.flatMap(peer => (peer.role === 'is stopped' ? [] : [peer.node]))
    return !polledRoles.some(isServing) && containsQuorum(listZookeeperVoters(ctx), upNodes)
  })
  return memberRoles.some(peer => peer.node === node && isDown(peer))
}

const areAllWaiting = (membersWithRoles: readonly MemberWithRole[]): boolean =>
  membersWithRoles.length > 1 && membersWithRoles.every(({ role }) => role === 'does not serve')

export async function chooseNextMember(candidates: readonly NodeName[], ctx: ClusterContext): Promise<NextLaneChoice> {
  const [next, ...remaining] = await fetchRolesAfterElection(ctx, candidates, areAllWaiting)
  if (!next) return { wait: 'no member is waiting' }
  return { start: next.node, reason: [next.role, ...remaining.map(({ node, role }) => `${node} ${role}`)].join('; ') }
}

export const describeRoles = (membersWithRoles: readonly MemberWithRole[]): string =>
  `Now: ${membersWithRoles.map(({ node, role }) => `${node} ${role}`).join(', ')}. The order changes if the leader does.`
