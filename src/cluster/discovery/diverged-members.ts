// Remembers which ZooKeeper members this process has found to differ from the majority.
import type { MemberComparison } from '../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'

const divergedMembers = new WeakMap<ClusterContext['hosts'], ReadonlySet<NodeName>>()

export const isKnownDiverged = ({ hosts }: Pick<ClusterContext, 'hosts'>, name: NodeName): boolean =>
  divergedMembers.get(hosts)?.has(name) === true

/**
 * Records which ZooKeeper members a comparison found to differ. Without a majority, all members outside the best group
 * count. A member stays diverged until it is seen agreeing with a majority.
 */
export function rememberDivergedMembers<C extends MemberComparison>(
  { hosts }: Pick<ClusterContext, 'hosts'>,
  comparison: C,
): C {
  const majority = (comparison.hasMajority && comparison.groups[0]) || []
  const still = [...(divergedMembers.get(hosts) ?? [])].filter(name => !majority.includes(name))
  divergedMembers.set(hosts, new Set([...still, ...comparison.groups.slice(1).flat()]))
  return comparison
}
