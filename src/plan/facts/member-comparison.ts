// The result of comparing ZooKeeper's members: whether they have the same data, and which agree with the majority.

import { formatFullList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { NodeName } from '../types.ts'
import { containsQuorum, type Voter } from './quorum.ts'

export interface MembersWithSameData {
  /** Members that have the same data. */
  readonly members: readonly NodeName[]
  readonly znodes: number
}

export interface UncomparedMember {
  readonly name: NodeName
  readonly reason: string
}

export interface MemberComparison {
  /** Groups of members with the same data, largest first. There are several only if members are known to disagree. */
  readonly groups: readonly (readonly NodeName[])[]
  /** Whether the first group has a majority of the ensemble's voters. */
  readonly hasMajority: boolean
  /** A sentence for each group after the first. */
  readonly differenceTexts: readonly string[]
  readonly notCompared: readonly UncomparedMember[]
  /** Those of them whose files are known not to make the tree that they serve. Such files have no vote. */
  readonly incomplete?: readonly UncomparedMember[]
  /** Set if dcosctl has no shell on the members, and so can't repair one. */
  readonly isWithoutShell?: true
}

/**
 * Sorts groups of agreeing members with a quorum first, then by their votes and their znodes, descending: a damaged member usually
 * lacks some znodes.
 */
export const sortMemberGroups = <G extends MembersWithSameData>(
  agreeingGroups: readonly G[],
  voters: readonly Voter[],
): readonly G[] =>
  agreeingGroups.toSorted(
    (a, b) =>
      Number(isMajorityGroup(b, voters)) - Number(isMajorityGroup(a, voters)) ||
      countVotes(b, voters) - countVotes(a, voters) ||
      b.znodes - a.znodes,
  )

export const isMajorityGroup = (agreeingGroup: MembersWithSameData | undefined, voters: readonly Voter[]): boolean =>
  agreeingGroup !== undefined && containsQuorum(voters, agreeingGroup.members)

const countVotes = ({ members: agreeingNames }: MembersWithSameData, voters: readonly Voter[]): number =>
  voters.reduce((voteTotal, { name, weight }) => voteTotal + (agreeingNames.includes(name) ? weight : 0), 0)

export const hasDivergedMembers = ({ groups }: MemberComparison): boolean => groups.length > 1

/** Returns the members that differ from the majority, or none if there is no majority. */
export const findDivergedMembers = ({ groups, hasMajority }: MemberComparison): readonly NodeName[] =>
  hasMajority ? groups.slice(1).flat() : []

/** Sorts members so that those in the best group of agreeing members come first, and those that differ from it last. */
export function sortMembersByAgreement(names: readonly NodeName[], { groups }: MemberComparison): readonly NodeName[] {
  if (groups.length < 2) return names
  const rankMember = (memberName: NodeName) => {
    const groupIndex = groups.findIndex(agreeingMemberNames => agreeingMemberNames.includes(memberName))
    return groupIndex === -1 ? 0.5 : groupIndex
  }
  return names.toSorted((a, b) => rankMember(a) - rankMember(b))
}

/** The counts and zxids of a disagreement change with each write, and these names don't. */
export const nameDisagreement = (comparison: MemberComparison): readonly string[] =>
  comparison.hasMajority
    ? findDivergedMembers(comparison).map(node => `${node} has other data than the majority`)
    : ['no majority has the same data']

export const formatDisagreement = ({ differenceTexts, hasMajority }: MemberComparison): string =>
  [...differenceTexts, ...(hasMajority ? [] : ['no majority agrees'])].join('; ')

export const formatUncomparedMembers = ({ notCompared }: MemberComparison): string =>
  [...Map.groupBy(notCompared, ({ reason }) => reason)]
    .map(([reason, members]) => `${formatFullList(members.map(({ name }) => name))} could not be compared (${reason})`)
    .join('; ')

export const formatIncompleteFiles = (members: readonly UncomparedMember[]): string =>
  [...Map.groupBy(members, ({ reason }) => reason)]
    .map(
      ([reason, same]) => `ZooKeeper's files on ${formatFullList(same.map(({ name }) => name))} lack data (${reason})`,
    )
    .join('; ')

/** The leader comes last, since the others get the whole tree from its memory. */
export function suggestRewritingFiles(members: readonly UncomparedMember[], leaderName?: NodeName): Suggestion {
  const name = (members.find(member => member.name !== leaderName) ?? members[0])?.name ?? ''
  const others = members.length > 1 ? ', and then those of the others' : ''
  return suggest`before ${name} stops, replace its files${others}:  dcosctl restore --only zookeeper --node ${name}`
}

export const treeComparisonCheckId = 'zookeeper-same-trees'

/**
 * Suggests how to repair ZooKeeper members that have different data.
 * @param leaderName if diverged, it is rebuilt first, because the other members copy their data from the leader
 */
export function suggestDisagreementFix(comparison: MemberComparison, leaderName?: NodeName): Suggestion {
  const divergedNames = findDivergedMembers(comparison)
  const firstMemberToRebuild = divergedNames.find(divergedName => divergedName === leaderName) ?? divergedNames[0]
  if (comparison.isWithoutShell)
    return firstMemberToRebuild === undefined
      ? 'find out which server has the right data, and name only that one in the connection string for a backup'
      : formatManualRebuild(firstMemberToRebuild)
  return firstMemberToRebuild === undefined
    ? suggest`see what each would lose in a restore of all:  dcosctl restore latest --only zookeeper --plan`
    : suggest`rebuild ${firstMemberToRebuild} from the others:  dcosctl restore --only zookeeper --node ${firstMemberToRebuild}`
}

export const formatManualRebuild = (divergedMemberName: NodeName): string =>
  `while the others serve, stop ${divergedMemberName}, move its version-2 folders away, and start it: it copies the leader's data`
