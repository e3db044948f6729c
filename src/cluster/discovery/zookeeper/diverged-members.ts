// Remembers which ZooKeeper members this process has found to differ from the majority.
import type { MemberComparison } from '../../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ContextWithCache, oncePerContext } from '../../context/cache.ts'

const getDivergedMembers = oncePerContext(() => new Set<NodeName>())

export const isKnownDiverged = (ctx: ContextWithCache, member: NodeName): boolean => getDivergedMembers(ctx).has(member)

/**
 * Records which ZooKeeper members a comparison found to differ. Without a majority, all members outside the best group
 * count. A member stays diverged until it is seen agreeing with a majority.
 */
export function rememberDivergedMembers<C extends MemberComparison>(ctx: ContextWithCache, comparison: C): C {
  const divergedNames = getDivergedMembers(ctx)
  const [bestMemberGroup = [], ...divergedGroups] = comparison.groups
  if (comparison.hasMajority) for (const agreeingMember of bestMemberGroup) divergedNames.delete(agreeingMember)
  for (const divergedMember of divergedGroups.flat()) divergedNames.add(divergedMember)
  return comparison
}
