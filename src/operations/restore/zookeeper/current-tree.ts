// Reads the current trees of ZooKeeper's members, to preview a restore.

import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { compareMembersZnodeByZnode } from '../../../cluster/discovery/zookeeper/compare-members.ts'
import { compareMemberTrees, type MembersWithSameTree } from '../../../cluster/discovery/zookeeper/member-trees.ts'
import type { ZookeeperImageAction } from '../../../plan/actions.ts'
import {
  formatDisagreement,
  hasDivergedMembers,
  sortMembersByAgreement,
} from '../../../plan/facts/member-comparison.ts'
import type { UnreadableMembers } from './preview.ts'

export interface CurrentMemberZnodeTrees {
  /** One tree for each group of members with the same data. */
  readonly trees: readonly MembersWithSameTree[]
  readonly disagreement: string | undefined
  readonly unread: UnreadableMembers | undefined
  readonly incomplete: ZookeeperImageAction['incomplete']
}

/** Reads the trees of all members, because any single one may be the one that has lost data. */
export async function readCurrentMemberZnodeTrees(ctx: ClusterContext): Promise<CurrentMemberZnodeTrees> {
  const memberNames = listMasterNames(ctx)
  const compared = await compareMembersZnodeByZnode(ctx, memberNames)
  const [bestMember, ...otherMembers] = sortMembersByAgreement(
    compared.liveMembers.map(({ name }) => name),
    compared,
  )
  // Fall back to one member: its files may fit into memory when those of all members don't.
  const readsOneMember = compared.fromFiles.trees.length === 0 && bestMember !== undefined && otherMembers.length > 0
  const { trees } = readsOneMember ? await compareMemberTrees(ctx, [bestMember]) : compared.fromFiles
  const unread = memberNames.filter(name => !trees.some(({ members }) => members.includes(name)))
  const reason = [...compared.fromFiles.notCompared, ...compared.notCompared].find(({ name }) => unread.includes(name))
  const members = (compared.fromFiles.incomplete ?? []).map(({ name }) => name)
  const isAll = compared.fromFiles.isOnlyInMemory
  return {
    trees,
    incomplete: isAll || members.length > 0 ? { members, isAll } : undefined,
    disagreement: hasDivergedMembers(compared) ? formatDisagreement(compared) : undefined,
    unread: reason && { members: unread, reason: reason.reason },
  }
}
