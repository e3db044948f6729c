// Blocks taking a ZooKeeper member down while the remaining members have different data.

import { formatFullList } from '../../../base/text/format.ts'
import { afterAbandoningRun } from '../../../base/text/suggestion.ts'
import {
  findDivergedMembers,
  formatDisagreement,
  hasDivergedMembers,
  nameDisagreement,
  suggestDisagreementFix,
} from '../../../plan/facts/member-comparison.ts'
import { compareNamesNaturally } from '../../../plan/facts/ranks.ts'
import { atThisGate } from '../../../plan/override.ts'
import type { CheckVerdict, NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import {
  compareMemberCountsAndDigests,
  type MemberComparisonResult,
} from '../../discovery/zookeeper/compare-members.ts'

const compareOthers = async (
  ctx: ClusterContext,
  otherMembers: readonly NodeName[],
): Promise<MemberComparisonResult | undefined> =>
  otherMembers.length < 2 ? undefined : compareMemberCountsAndDigests(ctx, otherMembers)

/**
 * Returns a disagreement among the other members, which blocks taking `node` down because any of them may lead next.
 * Members that can't be compared don't block, and a member that is already down may always be repaired.
 * @param purpose a diverged member may be rebuilt while another one is diverged too, unless it would copy from that one
 */
export async function findDataMismatchBlockingRestart(
  ctx: ClusterContext,
  node: NodeName,
  otherMembers: readonly NodeName[],
  purpose: 'restart' | 'rebuild',
  comparingOthers = compareOthers(ctx, otherMembers),
): Promise<MemberComparisonResult | undefined> {
  // Compare the others first, and ask `node` only if they disagree: it may be switched off.
  const othersComparison = await comparingOthers
  if (!othersComparison || !hasDivergedMembers(othersComparison)) return undefined
  const allComparison = await compareMemberCountsAndDigests(
    ctx,
    [...otherMembers, node].toSorted(compareNamesNaturally),
  )
  if (!allComparison.liveMembers.some(({ name }) => name === node)) return undefined
  if (!hasDivergedMembers(allComparison)) return othersComparison
  const odd = findDivergedMembers(allComparison)
  const isRepairOfDiverged =
    purpose === 'rebuild' && odd.includes(node) && !odd.some(name => name !== node && name === allComparison.leader)
  return isRepairOfDiverged ? undefined : allComparison
}

/** Fails if `findDataMismatchBlockingRestart` finds a disagreement. Else returns `passed`, and warns of what is not compared. */
export async function checkMembersHaveSameData(
  ctx: ClusterContext,
  node: NodeName,
  otherMembers: readonly NodeName[],
  purpose: 'restart' | 'rebuild',
  passed: CheckVerdict,
): Promise<CheckVerdict> {
  const comparingOthers = compareOthers(ctx, otherMembers)
  const mismatch = await findDataMismatchBlockingRestart(ctx, node, otherMembers, purpose, comparingOthers)
  if (mismatch) return toFailingVerdict(mismatch, 'the same data on all that stay up')
  const { notCompared = [] } = (await comparingOthers) ?? {}
  if (!notCompared[0]) return passed
  const names = formatFullList(notCompared.map(({ name }) => name))
  return { ...passed, warning: `ZooKeeper's data on ${names} was not compared: ${notCompared[0].reason}` }
}

/**
 * Returns a failing gate verdict if any of the members disagree. An upgrade asks this first, because it could take
 * down a diverged master, but no other one after that.
 */
export async function checkAllMembersHaveSameData(
  ctx: ClusterContext,
  memberNames: readonly NodeName[],
): Promise<CheckVerdict | undefined> {
  if (memberNames.length < 2) return undefined
  const comparison = await compareMemberCountsAndDigests(ctx, memberNames.toSorted(compareNamesNaturally))
  return hasDivergedMembers(comparison) ? toFailingVerdict(comparison, 'the same data on all members') : undefined
}

const toFailingVerdict = (memberDataComparison: MemberComparisonResult, expectedText: string): CheckVerdict => ({
  passed: false,
  observed: `ZooKeeper: ${formatDisagreement(memberDataComparison)}`,
  expected: expectedText,
  ...atThisGate(nameDisagreement(memberDataComparison)),
  // Suggest abandoning the run first, because a paused run keeps the lock that a restore needs.
  suggestion: afterAbandoningRun(suggestDisagreementFix(memberDataComparison, memberDataComparison.leader)),
})
