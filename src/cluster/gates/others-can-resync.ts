// Checks that the other ZooKeeper servers have all data and can do without this one.

import { suggest } from '../../base/text/suggestion.ts'
import { hasQuorumWithout } from '../../plan/facts/quorum.ts'
import { findQuorumProblemWithout } from '../../plan/facts/zookeeper-members.ts'
import { buildZookeeperLogsCommand, listZookeeperVoters } from '../context/kind.ts'
import { checkNoRunningSteps } from '../discovery/running-steps.ts'
import { fetchZookeeperMembers } from '../discovery/zookeeper-members.ts'
import type { GateCheck } from './checker.ts'
import { checkMembersHaveSameData } from './members-agree.ts'

export const otherMembersInSyncCheck: GateCheck<'others-can-fill'> = async ({ node, others }, ctx) => {
  const wanted = `${others.join(' and ')} in sync`
  const [members, steps] = await Promise.all([
    fetchZookeeperMembers(ctx, [...others, node]),
    checkNoRunningSteps(ctx, others, 'pass'),
  ])
  if (steps) return steps
  if (!hasQuorumWithout(listZookeeperVoters(ctx), node))
    return { well: false, saw: `without ${node}, the others have no quorum`, wanted }
  const problem = findQuorumProblemWithout(node, members)
  if (problem === undefined)
    return (await checkMembersHaveSameData(ctx, node, others, 'rebuild')) ?? { well: true, saw: wanted, wanted }
  return { well: false, saw: problem, wanted, remedy: suggest`see why:  ${buildZookeeperLogsCommand(ctx, ...others)}` }
}
