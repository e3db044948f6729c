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
  const latest = new Map(rounds.flat().map(countSample => [countSample.name, countSample]))
  const listPairGaps = (memberA: NodeName, memberB: NodeName) => listGaps(rounds, memberA, memberB)
  // Since 3.5 there is /zookeeper/config, which a member of 3.4 may or may not have.
  const allowedGap = new Set([...latest.values()].map(({ version }) => version?.startsWith('3.4.'))).size > 1 ? 1 : 0
  const agree = (memberA: NodeName, b: NodeName) => listPairGaps(memberA, b).some(gap => Math.abs(gap) <= allowedGap)

  let agreeingSets: (readonly NodeName[])[] = []
  for (const memberName of latest.keys()) {
    const setsToMerge = agreeingSets.filter(agreeingSet => agreeingSet.some(peerName => agree(memberName, peerName)))
    agreeingSets = [...agreeingSets.filter(set => !setsToMerge.includes(set)), [...setsToMerge.flat(), memberName]]
  }
  const allGroups = sortMemberGroups(
    agreeingSets.map(members => ({ members, znodes: Math.max(...members.map(name => latest.get(name)?.znodes ?? 0)) })),
    voters,
  )
  const listGapsBetweenGroups = (groupA: MembersWithSameData, groupB: MembersWithSameData) =>
    groupA === groupB ? [] : groupA.members.flatMap(member => groupB.members.map(peer => listPairGaps(member, peer)))
  const findSureGap = (groupA: MembersWithSameData, groupB: MembersWithSameData) =>
    listGapsBetweenGroups(groupA, groupB)
      .find(({ length }) => length >= minSightings)
      ?.at(-1)

  const baseGroup =
    allGroups.find(group => allGroups.some(otherGroup => findSureGap(group, otherGroup) !== undefined)) ?? allGroups[0]
  const outlierGroups = allGroups.flatMap(group => {
    const gap = baseGroup && findSureGap(group, baseGroup)
    return baseGroup && gap !== undefined ? [{ members: group.members, gapText: formatGap(group, baseGroup, gap) }] : []
  })
  const isConclusive = baseGroup && (outlierGroups.length > 0 || baseGroup.members.length > 1 || latest.size === 1)
  const comparedMemberLists = isConclusive ? [baseGroup, ...outlierGroups].map(({ members }) => members) : []
  return {
    groups: comparedMemberLists,
    hasMajority: comparedMemberLists.length > 0 && isMajorityGroup(baseGroup, voters),
    differenceTexts: outlierGroups.map(({ gapText }) => gapText),
    notCompared: [...latest.keys()]
      .filter(memberName => !comparedMemberLists.flat().includes(memberName))
      .map(uncomparedName => ({ name: uncomparedName, reason: 'too many writes to find them at the same zxid' })),
    hasAnyGap: allGroups.some(group => allGroups.some(other => listGapsBetweenGroups(group, other).flat().length > 0)),
  }
}

/** A follower that is cut off from its leader serves until `syncLimit` is over. A new leader's zxid is no write. */
export function findLaggingMembers(rounds: readonly ZnodeCountRound[]): readonly NodeName[] {
  const writes = (rounds[0] ?? []).flatMap(({ zxid }) => ((zxid & 0xffff_ffffn) === 0n ? [] : zxid))
  return (rounds.at(-1) ?? []).flatMap(({ name, zxid }) => (writes.some(write => zxid < write) ? name : []))
}

/** Returns how many more znodes `memberA` had than `memberB`, in each round that found them in the same state. */
function listGaps(countRounds: readonly ZnodeCountRound[], memberA: NodeName, memberB: NodeName): readonly number[] {
  return countRounds.flatMap((roundSamples, roundIndex) => {
    const sampleA = roundSamples.find(({ name }) => name === memberA)
    const sampleB = roundSamples.find(({ name }) => name === memberB)
    if (!sampleA || !sampleB) return []
    const znodeCountGap = sampleA.znodes - sampleB.znodes
    if (sampleA.zxid === sampleB.zxid) return [znodeCountGap]
    // Until its first write, a new leader reports a zxid that its followers need not have.
    const leader = roundSamples.find(({ isLeader }) => isLeader)
    const isNewLeaderIdle =
      leader && (leader.zxid & 0xffff_ffffn) === 0n && sampleA.zxid <= leader.zxid && sampleB.zxid <= leader.zxid
    const keptZxid = ({ name, zxid }: ZnodeCountSample) =>
      countRounds[roundIndex - 1]?.some(oldSample => oldSample.name === name && oldSample.zxid === zxid)
    return isNewLeaderIdle && (znodeCountGap === 0 || (keptZxid(sampleA) && keptZxid(sampleB))) ? [znodeCountGap] : []
  })
}

function formatGap({ members }: MembersWithSameData, baseGroup: MembersWithSameData, znodeCountGap: number): string {
  const fewerOrMoreText = `${formatCount(Math.abs(znodeCountGap), 'znode')} ${znodeCountGap < 0 ? 'fewer' : 'more'}`
  return `${formatFullList(members)} ${members.length === 1 ? 'has' : 'have'} ${fewerOrMoreText} than ${formatFullList(baseGroup.members)} at the same zxid`
}
