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
  readonly isSuspicious: boolean
}

export function compareZnodeCounts(rounds: readonly ZnodeCountRound[], voters: readonly Voter[]): ZnodeCountComparison {
  const latest = new Map(rounds.flat().map(sample => [sample.name, sample]))
  const gaps = (a: NodeName, b: NodeName) => listGaps(rounds, a, b)
  // Since 3.5 there is /zookeeper/config, which a member of 3.4 may or may not have.
  const tolerance = new Set([...latest.values()].map(({ version }) => version?.startsWith('3.4.'))).size > 1 ? 1 : 0
  const isSame = (a: NodeName, b: NodeName) => gaps(a, b).some(gap => Math.abs(gap) <= tolerance)

  let sets: (readonly NodeName[])[] = []
  for (const name of latest.keys()) {
    const joined = sets.filter(set => set.some(other => isSame(name, other)))
    sets = [...sets.filter(set => !joined.includes(set)), [...joined.flat(), name]]
  }
  const all = sortMemberGroups(
    sets.map(members => ({ members, znodes: Math.max(...members.map(name => latest.get(name)?.znodes ?? 0)) })),
    voters,
  )
  const between = (a: MembersWithSameData, b: MembersWithSameData) =>
    a === b ? [] : a.members.flatMap(member => b.members.map(other => gaps(member, other)))
  const confirmedGap = (a: MembersWithSameData, b: MembersWithSameData) =>
    between(a, b)
      .find(({ length }) => length >= minSightings)
      ?.at(-1)

  const first = all.find(group => all.some(other => confirmedGap(group, other) !== undefined)) ?? all[0]
  const differing = all.flatMap(group => {
    const gap = first && confirmedGap(group, first)
    return first && gap !== undefined ? [{ members: group.members, text: formatGap(group, first, gap) }] : []
  })
  const isCompared = first && (differing.length > 0 || first.members.length > 1 || latest.size === 1)
  const groups = isCompared ? [first, ...differing].map(({ members }) => members) : []
  return {
    groups,
    hasMajority: groups.length > 0 && isMajorityGroup(first, voters),
    differences: differing.map(({ text }) => text),
    notCompared: [...latest.keys()]
      .filter(name => !groups.flat().includes(name))
      .map(name => ({ name, why: 'too many writes to find them at the same zxid' })),
    isSuspicious: all.some(group => all.some(other => between(group, other).flat().length > 0)),
  }
}

/** Returns how many more znodes `a` had than `b`, in each round that found them in the same state. */
function listGaps(rounds: readonly ZnodeCountRound[], a: NodeName, b: NodeName): readonly number[] {
  return rounds.flatMap((round, at) => {
    const one = round.find(({ name }) => name === a)
    const other = round.find(({ name }) => name === b)
    if (!one || !other) return []
    const gap = one.znodes - other.znodes
    if (one.zxid === other.zxid) return [gap]
    // Until its first write, a new leader reports a zxid that its followers need not have.
    const leader = round.find(({ isLeader }) => isLeader)
    const isIdle = leader && (leader.zxid & 0xffff_ffffn) === 0n && one.zxid <= leader.zxid && other.zxid <= leader.zxid
    const isSettled = ({ name, zxid }: ZnodeCountSample) =>
      rounds[at - 1]?.some(was => was.name === name && was.zxid === zxid)
    return isIdle && (gap === 0 || (isSettled(one) && isSettled(other))) ? [gap] : []
  })
}

function formatGap({ members }: MembersWithSameData, other: MembersWithSameData, gap: number): string {
  const amount = `${formatCount(Math.abs(gap), 'znode')} ${gap < 0 ? 'fewer' : 'more'}`
  return `${formatFullList(members)} ${members.length === 1 ? 'has' : 'have'} ${amount} than ${formatFullList(other.members)} at the same zxid`
}
