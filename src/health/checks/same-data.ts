// Checks that all members of ZooKeeper have the same data.

import { formatFullList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import {
  compareMemberCountsAndDigests,
  compareMembersZnodeByZnode,
  type MemberComparisonResult,
} from '../../cluster/discovery/compare-members.ts'
import {
  formatDisagreement,
  formatUncomparedMembers,
  hasDivergedMembers,
  suggestDisagreementFix,
  treeComparisonCheckId,
} from '../../plan/facts/member-comparison.ts'
import type { HealthCheck, HealthFinding } from '../health-check.ts'

const checkDefaults = {
  category: 'zookeeper',
  severity: 'error',
  source: 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html (digest.enabled)',
} as const

const wanted = 'the same data on all members'

export const membersHaveSameDataHealthCheck: HealthCheck = {
  ...checkDefaults,
  id: 'zookeeper-same-data',
  title: 'ZooKeeper: all members have the same data',
  isBasic: true,
  why: `A member that has lost transactions serves other data, and passes it on if it comes to lead. This compares the numbers of znodes at the same zxid and, since ZooKeeper 3.6, the tree digests. ${treeComparisonCheckId} compares every znode.`,
  async ask({ ctx, masters }) {
    const compared = await compareMemberCountsAndDigests(ctx, masters)
    const finding = toFinding(compared, 'no difference between')
    if (!finding.unknown) return finding
    const [agreeing = []] = compared.groups
    const silent = masters.filter(name => !compared.serving.some(member => member.name === name))
    if (compared.notCompared.length > silent.length)
      return {
        ...finding,
        severity: 'note',
        remedy: compared.isWithoutShell
          ? 'check again when there are fewer writes'
          : suggest`compare every znode:  dcosctl check ${treeComparisonCheckId}`,
      }
    // Only name the members that didn't answer; other checks report why.
    const missing = `no answer from ${formatFullList(silent)}`
    return agreeing.length > 1
      ? { well: true, saw: `no difference between ${formatFullList(agreeing)}; ${missing}`, wanted }
      : { ...finding, severity: 'note', saw: `can't tell: ${missing}` }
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

function toFinding(compared: MemberComparisonResult, agreement: string): HealthFinding {
  if (hasDivergedMembers(compared))
    return {
      well: false,
      saw: formatDisagreement(compared),
      wanted,
      remedy: suggestDisagreementFix(compared, compared.leader),
    }
  if (compared.notCompared.length > 0)
    return { well: false, unknown: true, saw: formatUncomparedMembers(compared), wanted }
  const [all = []] = compared.groups
  return { well: true, saw: all.length > 1 ? `${agreement} ${formatFullList(all)}` : 'there is one server', wanted }
}
