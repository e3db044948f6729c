// Chooses the member that ZooKeeper is copied from: one with the data of the majority, which has caught up.

import { prefixSuggestion, toStoredSuggestion } from '../../base/text/suggestion.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { compareMembersZnodeByZnode, compareMemberZnodeCounts } from '../../cluster/discovery/compare-members.ts'
import { isKnownDiverged } from '../../cluster/discovery/diverged-members.ts'
import type { PlannedBackupObject } from '../../plan/actions/backup.ts'
import type { ZnodeCountSample } from '../../plan/facts/compare-counts.ts'
import {
  findDivergedMembers,
  formatDisagreement,
  hasDivergedMembers,
  sortMembersByAgreement,
  suggestDisagreementFix,
} from '../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../plan/types.ts'

export interface ZookeeperMemberToCopyFrom {
  readonly from: NodeName
  /** Its answer in the comparison, if that was the last thing to happen. */
  readonly sample?: ZnodeCountSample | undefined
  /** Fields to add to the object's content in the manifest. */
  readonly marks: { readonly noMajority?: true; readonly oddMembers?: NodeName[]; readonly warnings?: string[] }
}

/** Members whose files produced a wrong tree, or no tree at all. */
const getRejectedMembers = oncePerContext(() => new Set<NodeName>())

/**
 * Marks a member as a bad source. The next attempt prefers other members, and first finds out which ones have the right
 * tree.
 */
export const markMemberAsBadCopySource = (ctx: ClusterContext, memberName: NodeName): void =>
  void getRejectedMembers(ctx).add(memberName)

/**
 * Chooses the member to copy from. The members are compared again, because the plan may be days old.
 * @param membersToCompare the members to compare
 */
export async function chooseZookeeperMemberToCopyFrom(
  ctx: ClusterContext,
  { from: planned, orElse = [] }: Pick<PlannedBackupObject, 'from' | 'orElse'>,
  signal: AbortSignal,
  membersToCompare: readonly NodeName[] = [planned, ...orElse],
): Promise<ZookeeperMemberToCopyFrom> {
  if (membersToCompare.length < 2) return { from: planned, marks: {} }
  const badNames = getRejectedMembers(ctx)
  // Use the order of the cluster file, so that every attempt produces the same message.
  const names = ctx.file.masters.flatMap(({ name }) => (membersToCompare.includes(name) ? [name] : []))
  const compared = await (badNames.size > 0 ? compareMembersZnodeByZnode : compareMemberZnodeCounts)(ctx, names, signal)
  const usable = sortMembersByAgreement([planned, ...orElse], compared).filter(name => !badNames.has(name))
  const isCurrent = (name: NodeName) =>
    compared.liveMembers.some(member => member.name === name) && !compared.laggingMembers?.includes(name)
  const [best = planned] = usable
  const isLagging = !hasDivergedMembers(compared) && compared.laggingMembers?.includes(best) === true
  const from = (isLagging && usable.find(isCurrent)) || best
  const sample = badNames.size > 0 ? undefined : compared.liveMembers.find(({ name }) => name === from)
  const lagMarks = isLagging &&
    from === best && { warnings: [`${from} lags behind, so the newest writes may be missing`] }
  if (!hasDivergedMembers(compared))
    return { from, sample, marks: { ...(isKnownDiverged(ctx, from) && { noMajority: true }), ...lagMarks } }
  const isFromMajority = compared.hasMajority && compared.groups[0]?.includes(from)
  const oddMembers = [...findDivergedMembers(compared)]
  const disagreement = `ZooKeeper's members disagree: ${formatDisagreement(compared)}; `
  const warnings = [
    toStoredSuggestion(prefixSuggestion(disagreement, suggestDisagreementFix(compared, compared.leader))),
  ]
  return {
    from,
    marks: { ...(!isFromMajority && { noMajority: true }), ...(oddMembers.length > 0 && { oddMembers }), warnings },
  }
}
