// Chooses the member that ZooKeeper is copied from: one with the data of the majority in its files, which has caught up.

import { OperationError } from '../../base/errors.ts'
import type { Json } from '../../base/same-json.ts'
import { prefixSuggestion, toSuggestionValue } from '../../base/text/suggestion.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import {
  compareMembersZnodeByZnode,
  compareMemberZnodeCounts,
} from '../../cluster/discovery/zookeeper/compare-members.ts'
import { isKnownDiverged } from '../../cluster/discovery/zookeeper/diverged-members.ts'
import type { PlannedBackupObject } from '../../plan/actions/backup.ts'
import type { ZnodeCountSample } from '../../plan/facts/compare-counts.ts'
import {
  findDivergedMembers,
  formatDisagreement,
  formatIncompleteFiles,
  hasDivergedMembers,
  sortMembersByAgreement,
  suggestDisagreementFix,
  suggestRewritingFiles,
  type UncomparedMember,
} from '../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../plan/types.ts'

export interface ZookeeperMemberToCopyFrom {
  readonly from: NodeName
  /** Its answer in the comparison, if that was the last thing to happen. */
  readonly sample?: ZnodeCountSample | undefined
  /** Fields to add to the object's content in the manifest. */
  readonly marks: {
    readonly noMajority?: true
    readonly oddMembers?: NodeName[]
    readonly warnings?: Json[]
  }
}

/** The members whose copy was no good. Each has a reason if its files don't make the tree that it serves. */
const getRejectedMembers = oncePerContext(() => new Map<NodeName, string | undefined>())

/** The next attempt prefers other members, and first finds out which ones have the right tree. */
export const rejectCopySource = (ctx: ClusterContext, member: NodeName, whyIncomplete?: string): void =>
  void getRejectedMembers(ctx).set(member, whyIncomplete)

export const isRejectedSource = (ctx: ClusterContext, member: NodeName): boolean => getRejectedMembers(ctx).has(member)

export const listIncompleteSources = (ctx: ClusterContext): readonly UncomparedMember[] =>
  ctx.file.masters.flatMap(({ name }) => {
    const reason = getRejectedMembers(ctx).get(name)
    return reason === undefined ? [] : { name, reason }
  })

/** No further attempt can help. */
export class NoCompleteFilesError extends OperationError {}

/**
 * Chooses the member to copy from. The members are compared again, because the plan may be days old.
 * @param membersToCompare the members to compare
 * @throws NoCompleteFilesError
 */
export async function chooseZookeeperMemberToCopyFrom(
  ctx: ClusterContext,
  { from: planned, orElse = [], what }: Pick<PlannedBackupObject, 'from' | 'orElse' | 'what'>,
  signal: AbortSignal,
  membersToCompare: readonly NodeName[] = [planned, ...orElse],
): Promise<ZookeeperMemberToCopyFrom> {
  const readsFiles = what !== 'zookeeper-znodes'
  const { leader, ...chosen } =
    membersToCompare.length < 2
      ? { from: planned, marks: {}, leader: undefined }
      : await chooseByComparison(ctx, [planned, ...orElse], membersToCompare, readsFiles, signal)
  const incomplete = listIncompleteSources(ctx)
  if (incomplete.length === 0) return chosen
  const problem = formatIncompleteFiles(incomplete)
  if (readsFiles && [planned, ...orElse].every(source => incomplete.some(({ name }) => name === source)))
    throw new NoCompleteFilesError(problem)
  const advice = prefixSuggestion(readsFiles ? `${problem}; ` : '', suggestRewritingFiles(incomplete, leader))
  const { warnings = [] }: ZookeeperMemberToCopyFrom['marks'] = chosen.marks
  return { ...chosen, marks: { ...chosen.marks, warnings: [...warnings, toSuggestionValue(advice)] } }
}

async function chooseByComparison(
  ctx: ClusterContext,
  sources: readonly [NodeName, ...NodeName[]],
  membersToCompare: readonly NodeName[],
  readsFiles: boolean,
  signal: AbortSignal,
): Promise<ZookeeperMemberToCopyFrom & { readonly leader: NodeName | undefined }> {
  const badNames = readsFiles ? getRejectedMembers(ctx) : new Map<NodeName, string>()
  // Use the order of the cluster file, so that every attempt produces the same message.
  const names = ctx.file.masters.flatMap(({ name }) => (membersToCompare.includes(name) ? [name] : []))
  const compared = await (badNames.size > 0 ? compareMembersZnodeByZnode : compareMemberZnodeCounts)(ctx, names, signal)
  for (const { name, reason } of compared.incomplete ?? []) badNames.set(name, reason)
  const { leader } = compared
  const usable = sortMembersByAgreement(sources, compared).filter(name => !badNames.has(name))
  const isCurrent = (name: NodeName) =>
    compared.liveMembers.some(member => member.name === name) && !compared.laggingMembers?.includes(name)
  const [best = sources.find(name => badNames.get(name) === undefined) ?? sources[0]] = usable
  const isLagging = !hasDivergedMembers(compared) && compared.laggingMembers?.includes(best) === true
  const from = (isLagging && usable.find(isCurrent)) || best
  const sample = badNames.size > 0 ? undefined : compared.liveMembers.find(({ name }) => name === from)
  const lagMarks = isLagging &&
    from === best && { warnings: [`${from} lags behind, so the newest writes may be missing`] }
  if (!hasDivergedMembers(compared))
    return { from, leader, sample, marks: { ...(isKnownDiverged(ctx, from) && { noMajority: true }), ...lagMarks } }
  const isFromMajority = compared.hasMajority && compared.groups[0]?.includes(from)
  const oddMembers = [...findDivergedMembers(compared)]
  const disagreement = `ZooKeeper's members disagree: ${formatDisagreement(compared)}; `
  const warnings = [toSuggestionValue(prefixSuggestion(disagreement, suggestDisagreementFix(compared, leader)))]
  return {
    from,
    leader,
    marks: { ...(!isFromMajority && { noMajority: true }), ...(oddMembers.length > 0 && { oddMembers }), warnings },
  }
}
