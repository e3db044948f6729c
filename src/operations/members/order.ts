// The order in which the members of an ensemble are taken down.
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper-server.ts'
import type { NextLaneChoice } from '../../engine/ports.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'

/** A member that is down takes nothing away, and the others wait for it. The leader goes last, for a single election. */
const roles = ['does not serve', 'observer', 'follower', 'leader', 'standalone']

export interface MemberWithRole {
  readonly node: NodeName
  readonly role: string
  readonly version: string | undefined
}

export async function sortMembersByRole(
  ctx: ClusterContext,
  names: readonly NodeName[],
): Promise<readonly MemberWithRole[]> {
  const members = await Promise.all(
    names.map(async node => {
      const state = await fetchZookeeperState(ctx, node).catch(() => undefined)
      return { node, role: roles.find(role => role === state?.mode) ?? 'does not serve', version: state?.version }
    }),
  )
  return members.toSorted(
    (a, b) => roles.indexOf(a.role) - roles.indexOf(b.role) || compareNamesNaturally(a.node, b.node),
  )
}

export async function chooseNextMember(waiting: readonly NodeName[], ctx: ClusterContext): Promise<NextLaneChoice> {
  const [next, ...later] = await sortMembersByRole(ctx, waiting)
  if (!next) return { wait: 'no member is waiting' }
  // During an election, the next leader looks like a member that is down.
  if (later.length > 0 && later.every(({ role }) => role === 'does not serve'))
    return { wait: `none of ${waiting.join(', ')} serves`, remedy: 'see why:  dcosctl check' }
  return { start: next.node, because: [next.role, ...later.map(({ node, role }) => `${node} ${role}`)].join('; ') }
}

export const describeRoles = (members: readonly MemberWithRole[]): string =>
  `Now: ${members.map(({ node, role }) => `${node} ${role}`).join(', ')}. dcosctl asks again at each turn.`
