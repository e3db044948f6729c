// Checks that all members of ZooKeeper have the same data.

import { formatFullList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import {
  compareMemberCountsAndDigests,
  compareMembersZnodeByZnode,
  type MemberComparisonResult,
} from '../../cluster/discovery/zookeeper/compare-members.ts'
import { findStillIncomplete } from '../../cluster/discovery/zookeeper/incomplete-members.ts'
import {
  formatDisagreement,
  formatIncompleteFiles,
  formatUncomparedMembers,
  hasDivergedMembers,
  suggestDisagreementFix,
  suggestRewritingFiles,
  treeComparisonCheckId,
} from '../../plan/facts/member-comparison.ts'
import { failVerdict, passVerdict, unknownVerdict } from '../../plan/verdict.ts'
import type { HealthCheck, HealthFinding } from '../checklist/health-check.ts'

const checkDefaults = {
  category: 'zookeeper',
  severity: 'error',
  source: 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html (digest.enabled)',
} as const

const expected = 'the same data on all members'

export const membersHaveSameDataHealthCheck: HealthCheck = {
  ...checkDefaults,
  id: 'zookeeper-same-data',
  title: 'ZooKeeper: all members have the same data',
  isBasic: true,
  why: `A member that has lost transactions serves other data, and passes it on if it comes to lead. This compares the numbers of znodes at the same zxid and, since ZooKeeper 3.6, the tree digests. ${treeComparisonCheckId} compares every znode.`,
  async ask({ ctx, masters }) {
    const compared = await compareMemberCountsAndDigests(ctx, masters)
    const comparison = { ...compared, incomplete: compared.incomplete ?? (await findStillIncomplete(ctx)) }
    const finding = toFinding(comparison, 'no difference between')
    if (!finding.unknown) return finding
    const [agreeingMemberNames = []] = comparison.groups
    const silentNodes = masters.filter(memberName => !comparison.liveMembers.some(member => member.name === memberName))
    if (comparison.notCompared.length > silentNodes.length)
      return {
        ...finding,
        severity: 'note',
        suggestion: comparison.isWithoutShell
          ? 'check again when there are fewer writes'
          : suggest`compare every znode:  dcosctl check ${treeComparisonCheckId}`,
      }
    // Only name the members that didn't answer; other checks report why.
    const noAnswerText = `no answer from ${formatFullList(silentNodes)}`
    return agreeingMemberNames.length > 1
      ? {
          passed: true,
          observed: `no difference between ${formatFullList(agreeingMemberNames)}; ${noAnswerText}`,
          expected,
          silentNodes,
        }
      : { ...finding, severity: 'note', observed: `can't tell: ${noAnswerText}` }
  },
}

export const compareEveryZnodeHealthCheck: HealthCheck = {
  ...checkDefaults,
  id: treeComparisonCheckId,
  title: 'ZooKeeper: all members have the same znodes',
  onRequest: { timeoutMs: 3_600_000 },
  why: "Numbers of znodes don't show a lost change of data or of an ACL. This copies the files of every member, and compares each znode at one zxid. It runs only if you name it.",
  ask: async ({ ctx, masters }) =>
    toFinding(await compareMembersZnodeByZnode(ctx, masters), 'every znode is the same on'),
}

function toFinding(comparison: MemberComparisonResult, agreementPrefix: string): HealthFinding {
  if (hasDivergedMembers(comparison))
    return failVerdict(formatDisagreement(comparison), expected, suggestDisagreementFix(comparison, comparison.leader))
  const { incomplete = [], leader } = comparison
  if (incomplete.length > 0)
    return failVerdict(formatIncompleteFiles(incomplete), expected, suggestRewritingFiles(incomplete, leader))
  if (comparison.notCompared.length > 0) return unknownVerdict(formatUncomparedMembers(comparison), expected)
  const [agreeingNames = []] = comparison.groups
  return passVerdict(
    agreeingNames.length > 1 ? `${agreementPrefix} ${formatFullList(agreeingNames)}` : 'there is one server',
    expected,
  )
}
