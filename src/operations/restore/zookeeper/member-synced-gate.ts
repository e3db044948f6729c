// Checks that a rebuilt ZooKeeper server has caught up and has its own id.

import { suggest } from '../../../base/text/suggestion.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { buildZookeeperLogsCommand } from '../../../cluster/context/kind.ts'
import { compareMemberZnodeCounts } from '../../../cluster/discovery/zookeeper/compare-members.ts'
import { fetchZookeeperMembers } from '../../../cluster/discovery/zookeeper/zookeeper-members.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { findDivergedMembers, formatDisagreement } from '../../../plan/facts/member-comparison.ts'
import { findQuorumProblem } from '../../../plan/facts/zookeeper-members.ts'
import { atThisGate } from '../../../plan/override.ts'
import { passVerdict } from '../../../plan/verdict.ts'
import { getRestoreStrategyForClusterKind } from './strategy.ts'

export const memberIsFilledCheck: GateCheck<'member-is-filled'> = async ({ node, others }, ctx) => {
  const memberStatuses = await fetchZookeeperMembers(ctx, [node, ...others])
  const leader = memberStatuses.find(({ state }) => state === 'leads')?.name
  const joinProblem =
    findQuorumProblem(memberStatuses) ??
    (await getRestoreStrategyForClusterKind(ctx).findRejoinProblem(ctx, node, others, leader))
  const rejoinProblem = joinProblem ?? (await findDataMismatch(ctx, node, others))
  const expected = `${node} in the quorum, with the data of ${others.join(' and ')}`
  if (rejoinProblem === undefined) {
    return passVerdict(leader === node ? `${node} leads` : `${node} follows ${leader} and is in sync`, expected)
  }
  return {
    passed: false,
    observed: rejoinProblem,
    expected,
    suggestion: suggest`see why:  ${buildZookeeperLogsCommand(ctx, node)}`,
    ...atThisGate([joinProblem ?? `${node} has other data than the majority`]),
  }
}

async function findDataMismatch(
  ctx: ClusterContext,
  node: string,
  peerNames: readonly string[],
): Promise<string | undefined> {
  const znodeCountComparison = await compareMemberZnodeCounts(ctx, [node, ...peerNames])
  return findDivergedMembers(znodeCountComparison).includes(node) ? formatDisagreement(znodeCountComparison) : undefined
}
