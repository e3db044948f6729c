// Compares the numbers of znodes that members report at the same zxid.
// `srvr` reads the zxid and the number at different moments, and a transaction changes the tree before
// the zxid (apache/zookeeper DataTree.processTxn). So one difference proves nothing.

import { formatCount, formatFullList } from '../../base/text/format.ts'
import type { NodeName } from '../types.ts'
import {
  isMajorityGroup,
  type MemberComparison,
  type MembersWithSameData,
  sortMemberGroups,
} from './member-comparison.ts'
import type { Voter } from './quorum.ts'

export interface ZnodeCountSample {
  readonly name: NodeName
  readonly zxid: bigint
  readonly znodes: number
  readonly isLeader: boolean
  readonly version: string | undefined
}

/** The answers of all members to one `srvr` each. */
export type ZnodeCountRound = readonly ZnodeCountSample[]

/** Two members count as different if this many rounds show a difference and none shows equal counts. */
const minSightings = 4

export interface ZnodeCountComparison extends MemberComparison {
  /** True if any difference was seen, even an unconfirmed one. */
  readonly hasAnyGap: boolean
}

export function compareZnodeCounts(rounds: readonly ZnodeCountRound[], voters: readonly Voter[]): ZnodeCountComparison {
  const latest = new Map(rounds.flat().map(sample => [sample.name, sample]))
  const listMemberGaps = (memberA: NodeName, memberB: NodeName) => listGaps(rounds, memberA, memberB)
  // Since 3.5 there is /zookeeper/config, which a member of 3.4 may or may not have.
  const tolerance = new Set([...latest.values()].map(({ version }) => version?.startsWith('3.4.'))).size > 1 ? 1 : 0
  const isSame = (memberA: NodeName, b: NodeName) => listMemberGaps(memberA, b).some(gap => Math.abs(gap) <= tolerance)

  let agreeingSets: (readonly NodeName[])[] = []
  for (const memberName of latest.keys()) {
    const matchingSets = agreeingSets.filter(memberSet => memberSet.some(peer => isSame(memberName, peer)))
    agreeingSets = [...agreeingSets.filter(set => !matchingSets.includes(set)), [...matchingSets.flat(), memberName]]
  }
  const allGroups = sortMemberGroups(
    agreeingSets.map(members => ({ members, znodes: Math.max(...members.map(name => latest.get(name)?.znodes ?? 0)) })),
    voters,
  )
  const listGroupGaps = (groupA: MembersWithSameData, groupB: MembersWithSameData) =>
    groupA === groupB ? [] : groupA.members.flatMap(member => groupB.members.map(peer => listMemberGaps(member, peer)))
  const confirmedGap = (groupA: MembersWithSameData, groupB: MembersWithSameData) =>
    listGroupGaps(groupA, groupB)
      .find(({ length }) => length >= minSightings)
      ?.at(-1)

  const baseline =
    allGroups.find(group => allGroups.some(otherGroup => confirmedGap(group, otherGroup) !== undefined)) ?? allGroups[0]
  const outlierGroups = allGroups.flatMap(group => {
    const gap = baseline && confirmedGap(group, baseline)
    return baseline && gap !== undefined ? [{ members: group.members, gapText: formatGap(group, baseline, gap) }] : []
  })
  const isConclusive = baseline && (outlierGroups.length > 0 || baseline.members.length > 1 || latest.size === 1)
  const comparedGroups = isConclusive ? [baseline, ...outlierGroups].map(({ members }) => members) : []
  return {
    groups: comparedGroups,
    hasMajority: comparedGroups.length > 0 && isMajorityGroup(baseline, voters),
    differenceTexts: outlierGroups.map(({ gapText }) => gapText),
    notCompared: [...latest.keys()]
      .filter(memberName => !comparedGroups.flat().includes(memberName))
      .map(name => ({ name, reason: 'too many writes to find them at the same zxid' })),
    hasAnyGap: allGroups.some(group => allGroups.some(other => listGroupGaps(group, other).flat().length > 0)),
  }
}

/** Returns how many more znodes `memberA` had than `memberB`, in each round that found them in the same state. */
function listGaps(rounds: readonly ZnodeCountRound[], memberA: NodeName, memberB: NodeName): readonly number[] {
  return rounds.flatMap((round, roundIndex) => {
    const sampleA = round.find(({ name }) => name === memberA)
    const sampleB = round.find(({ name }) => name === memberB)
    if (!sampleA || !sampleB) return []
    const znodeCountGap = sampleA.znodes - sampleB.znodes
    if (sampleA.zxid === sampleB.zxid) return [znodeCountGap]
    // Until its first write, a new leader reports a zxid that its followers need not have.
    const leader = round.find(({ isLeader }) => isLeader)
    const isNewLeaderIdle =
      leader && (leader.zxid & 0xffff_ffffn) === 0n && sampleA.zxid <= leader.zxid && sampleB.zxid <= leader.zxid
    const isSettled = ({ name, zxid }: ZnodeCountSample) =>
      rounds[roundIndex - 1]?.some(oldSample => oldSample.name === name && oldSample.zxid === zxid)
    return isNewLeaderIdle && (znodeCountGap === 0 || (isSettled(sampleA) && isSettled(sampleB))) ? [znodeCountGap] : []
  })
}

function formatGap({ members }: MembersWithSameData, otherGroup: MembersWithSameData, znodeCountGap: number): string {
  const gapText = `${formatCount(Math.abs(znodeCountGap), 'znode')} ${znodeCountGap < 0 ? 'fewer' : 'more'}`
  return `${formatFullList(members)} ${members.length === 1 ? 'has' : 'have'} ${gapText} than ${formatFullList(otherGroup.members)} at the same zxid`
}
