// Remembers which ZooKeeper members this process has found to differ from the majority.
import type { MemberComparison } from '../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../plan/types.ts'
import type { World } from '../context/world.ts'

const oddMembers = new WeakMap<World['hosts'], ReadonlySet<NodeName>>()

export const isKnownOdd = ({ hosts }: Pick<World, 'hosts'>, name: NodeName): boolean =>
  oddMembers.get(hosts)?.has(name) === true

/**
 * Without a majority, all members outside the best group count as diverged. A member stays diverged until it is seen
 * agreeing with a majority.
 */
export function rememberOddMembers<C extends MemberComparison>({ hosts }: Pick<World, 'hosts'>, comparison: C): C {
  const majority = (comparison.hasMajority && comparison.groups[0]) || []
  const still = [...(oddMembers.get(hosts) ?? [])].filter(name => !majority.includes(name))
  oddMembers.set(hosts, new Set([...still, ...comparison.groups.slice(1).flat()]))
  return comparison
}
